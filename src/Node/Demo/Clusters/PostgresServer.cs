using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Npgsql;

namespace Hhs.Node;

/// <summary>
/// A temporary PostgreSQL server on 127.0.0.1, which runs as an unprivileged user in a temporary folder. It flushes to disk like a production server.
/// </summary>
/// <remarks>It is part of <c>hhs</c> because <c>hhs demo cluster</c> needs a database. Tests and benchmarks use it, too.</remarks>
internal sealed class PostgresServer : IDisposable
{
    private readonly string _folder;
    private readonly string _programs;
    private readonly string? _user;
    private Process? _server;

    private PostgresServer(string programs, string? user)
    {
        (_programs, _user) = (programs, user);
        _folder = Directory.CreateTempSubdirectory("hhs-postgres-").FullName;
    }

    /// <summary>The reason why no server can run on this machine, or null if a server can run.</summary>
    public static string? Missing => Found.Missing;

    private static readonly (string? Missing, string? Programs) Found = (FindMissing(out string? programs), programs);

    public int Port { get; private set; }

    public string ConnectionString => ConnectionStringAt(Port);

    /// <summary>Returns the connection string for reaching the server through the given port.</summary>
    public static string ConnectionStringAt(int port) =>
        $"Host=127.0.0.1;Port={port.ToString(CultureInfo.InvariantCulture)};Username=postgres;Database=postgres;Timeout=30"
        + ";SSL Mode=Disable;GSS Encryption Mode=Disable";   // This server supports no encryption, so override any PGSSLMODE setting.

    /// <summary>Creates a new data directory with <c>initdb</c>, and starts a server on it.</summary>
    /// <exception cref="InvalidOperationException">The server did not start. The message contains its log, or names the missing prerequisite.</exception>
    public static PostgresServer Start()
    {
        if (Missing is not null) throw new InvalidOperationException(Missing);
        var server = new PostgresServer(Found.Programs!, Environment.UserName == "root" ? "postgres" : null);
        try
        {
            if (server._user is not null) Process.Run("chown", [server._user, server._folder]);
            server.Run("initdb", "-D", server.Data, "-U", "postgres", "--auth=trust", "--no-sync", "-E", "UTF8", "--locale=C");
            server.Resume();
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    private string Data => Path.Combine(_folder, "data");

    /// <summary>Starts the server on its existing data. It tries the previous port first, if there is one.</summary>
    public void Resume()
    {
        for (int attempt = 0; attempt < 5; attempt++)
        {
            if (Port == 0 || attempt > 0) Port = FreePort();
            string[] settings = ["-c", "max_connections=60", "-c", "shared_buffers=32MB", "-c", "jit=off"];
            _server = Launch("postgres", ["-D", Data, "-h", "127.0.0.1", "-p", $"{Port}", "-k", "", .. settings]);
            if (WaitUntilReady()) return;
            Kill();
        }
        throw new InvalidOperationException($"the server did not start: {File.ReadAllText(Path.Combine(_folder, "log"))}");
    }

    private bool WaitUntilReady()
    {
        var clock = Stopwatch.StartNew();
        while (!_server!.HasExited && clock.Elapsed < TimeSpan.FromMinutes(2))
        {
            try
            {
                using var connection = new NpgsqlConnection(ConnectionString + ";Pooling=false");
                connection.Open();
                return true;
            }
            catch (NpgsqlException)
            {
                _server.WaitForExit(TimeSpan.FromMilliseconds(20));   // Pause before the next attempt, but stop waiting if the server exits.
            }
        }
        return false;
    }

    /// <summary>Sends SIGKILL to the server and all its child processes, to simulate a crash.</summary>
    public void Kill()
    {
        if (_server is null) return;
        var all = Children(_server.Id).Prepend(_server).ToArray();
        foreach (var process in all) if (!process.HasExited) process.Kill();
        foreach (var process in all) process.WaitForExit(TimeSpan.FromSeconds(10));
        foreach (var process in all) process.Dispose();
        _server = null;
    }

    private static List<Process> Children(int parent)
    {
        var children = new List<Process>();
        foreach (string folder in Directory.GetDirectories("/proc"))
        {
            try
            {
                // The file's format is: pid (name) state parent ...
                string stat = File.ReadAllText(Path.Combine(folder, "stat"));
                if (int.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[1], CultureInfo.InvariantCulture) != parent) continue;
                children.Add(Process.GetProcessById(int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture)));
            }
            catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
            {
                // The folder is not a process, or the process has just ended.
            }
        }
        return children;
    }

    /// <summary>Runs SQL directly on the database, bypassing the journal. Returns the first value of the result.</summary>
    public object? Sql(string sql)
    {
        using var connection = new NpgsqlConnection(ConnectionString + ";Pooling=false");
        connection.Open();
        // Dropping a database waits for a checkpoint of all databases. On a busy machine, that exceeds the default of 30 seconds.
        using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = 300 };
        return command.ExecuteScalar();
    }

    private void Run(string program, params string[] arguments)
    {
        using var process = Launch(program, arguments);
        process.WaitForExit();
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"{program} ended with {process.ExitCode}: {File.ReadAllText(Path.Combine(_folder, "log"))}");
    }

    // Starts a PostgreSQL program with its output redirected to the log file.
    // A shell sets up the redirection and then calls exec, so the returned process is the program itself.
    private Process Launch(string program, params string[] arguments)
    {
        string[] unprivileged = _user is null ? [] : ["setpriv", $"--reuid={_user}", $"--regid={_user}", "--clear-groups"];
        string[] words = [.. unprivileged, Path.Combine(_programs, program), .. arguments];
        const string Script = "log=$1; shift; cd /; exec \"$@\" >>\"$log\" 2>&1 </dev/null";
        return Process.Start("/bin/sh", ["-c", Script, "sh", Path.Combine(_folder, "log"), .. words]);
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private static string? FindMissing(out string? programs)
    {
        // Debian installs the server's programs outside of PATH, in one folder for each version.
        programs = new[] { "/usr/lib/postgresql", "/usr/local/pgsql" }.Where(Directory.Exists)
            .SelectMany(folder => Directory.GetDirectories(folder).Select(version => Path.Combine(version, "bin")).Append(Path.Combine(folder, "bin")))
            .Order(StringComparer.Ordinal).Reverse().Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
            .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")) && File.Exists(Path.Combine(folder, "postgres")));
        if (programs is null) return "no PostgreSQL server is installed (Debian: apt-get install postgresql-15)";
        if (Environment.UserName != "root") return null;
        if (!File.Exists("/usr/bin/setpriv")) return "a PostgreSQL server does not run as root, and setpriv (util-linux) is missing";
        bool hasUser = File.ReadLines("/etc/passwd").Any(line => line.StartsWith("postgres:", StringComparison.Ordinal));
        return hasUser ? null : "a PostgreSQL server does not run as root, and there is no user postgres";
    }

    public void Dispose()
    {
        Kill();
        Directory.Delete(_folder, recursive: true);
    }
}
