package io.dkron.core.store;

/** A {@link LocalStore} that can move its data into another storage engine. */
public interface ConvertibleStore {
    /** The name of the engine that has the data now. */
    String engine();

    /**
     * Copies the data, verifies the copy, and then replaces the store by it atomically. With the present engine, it only deletes
     * what an interrupted conversion has left.
     *
     * @throws StoreException if there is no such engine, or the conversion fails; the data are whole in either engine
     */
    void convert(String engine);
}
