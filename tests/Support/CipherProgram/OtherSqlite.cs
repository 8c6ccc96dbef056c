using SQLitePCL;

namespace Hhs.CipherProgram;

/// <summary>Acts like another library of the app, such as sqlite-net, which sets its own provider and keeps a connection open.</summary>
internal static class OtherSqlite
{
    private static sqlite3? _connection;

    /// <summary>Sets a provider, opens a connection, and returns the name of the library that the connection got.</summary>
    public static string Open(string library)
    {
        _connection?.Dispose();
        raw.SetProvider(library == "sqlite3mc" ? new SQLite3Provider_sqlite3mc() : new SQLite3Provider_e_sqlite3());
        raw.sqlite3_open(":memory:", out _connection);
        return raw.GetNativeLibraryName();
    }

    public static string Write()
    {
        // A finalizer that reaches the wrong library crashes the process too.
        GC.Collect();
        GC.WaitForPendingFinalizers();
        return raw.sqlite3_exec(_connection, "CREATE TABLE t (a); DROP TABLE t") == raw.SQLITE_OK ? "written" : "failed";
    }
}
