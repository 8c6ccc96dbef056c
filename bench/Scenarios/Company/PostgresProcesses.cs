using System.Globalization;
using Hhs.Node;

namespace Hhs.Bench.Company;

/// <summary>Reads the processor time of a PostgreSQL server, which has a process for each connection. It needs Linux.</summary>
internal sealed class PostgresProcesses(PostgresServer server)
{
    private readonly string _parentId = $"{server.Sql("SELECT pg_read_file('postmaster.pid')")}".Split('\n')[0];

    public TimeSpan ProcessorTime => TimeSpan.FromSeconds(Directory.EnumerateDirectories("/proc").Sum(TicksOf) / TicksPerSecond);

    private long TicksOf(string folder)
    {
        try
        {
            // After the name come the state and the parent's id. Fields 11 to 14 are the user and system times of the process and of its ended children.
            string stat = File.ReadAllText(Path.Combine(folder, "stat"));
            string[] fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            bool belongsToServer = Path.GetFileName(folder) == _parentId || fields[1] == _parentId;
            return belongsToServer ? fields[11..15].Sum(field => long.Parse(field, CultureInfo.InvariantCulture)) : 0;
        }
        catch (Exception failure) when (failure is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return 0;   // The folder is not a process, or the process has just ended.
        }
    }

    private const double TicksPerSecond = 100;
}
