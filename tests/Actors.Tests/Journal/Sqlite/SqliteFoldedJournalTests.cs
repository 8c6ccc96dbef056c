using Hhs.Actors.Journal;
using Hhs.Tests.Contracts;

namespace Hhs.Actors.Tests.Journal;

/// <summary>The contract once more, on a store whose entries are in blocks as soon as they can be.</summary>
public sealed class SqliteFoldedJournalTests : DatabaseContract
{
    private readonly ScratchStore _store = new();

    protected override IJournal Open() => FoldedStore.Open(_store.Path);

    public override void Dispose()
    {
        base.Dispose();
        _store.Dispose();
    }
}
