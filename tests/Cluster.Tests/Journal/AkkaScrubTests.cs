using Hhs.Actors.Journal;
using Hhs.Tests.Contracts;

namespace Hhs.Cluster.Tests.Journal;

public sealed class AkkaScrubTests : ScrubContract, IDisposable
{
    private readonly AkkaSqlite _database = new();

    public void Dispose() => _database.Dispose();

    protected override IJournal Open() => _database.Open();

    protected override string[] Search() =>
        Traces.InFolder(Path.GetDirectoryName((string)_database.Sql("SELECT file FROM pragma_database_list WHERE name = 'main'")!)!);
}
