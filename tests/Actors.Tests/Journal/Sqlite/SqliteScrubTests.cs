using Hhs.Actors.Journal;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

public sealed class SqliteScrubTests : ScrubContract, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-scrub-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Scrubbing_a_SQLite_store_removes_the_traces_of_a_deleted_object_whose_entries_were_compressed()
    {
        using var journal = Open();
        journal.Append(ObjectId(1), [.. Chain(1_024, Secret)]);
        while (journal.CompactOneBlock()) continue;
        Assert.Contains($"{Secret} in table \"block\", compressed", Search());

        journal.Drop(ObjectId(1));
        Assert.Contains(Search(), place => place.StartsWith("a compressed row", StringComparison.Ordinal));
        ((IDatabaseJournal)journal).Scrub();
        Assert.Empty(Search());
    }

    protected override SqliteJournal Open() => SqliteJournal.Open(Path.Combine(_folder.FullName, "journal.db"));

    protected override string[] Search() => Traces.InFolder(_folder.FullName);
}
