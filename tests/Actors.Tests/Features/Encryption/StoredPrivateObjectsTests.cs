using Hhs.Actors.Journal;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

[Collection(PostgresCollection.Name)]
public sealed class StoredPrivateObjectsTests(SharedPostgres postgres)
{
    [Fact]
    public void Listing_encrypted_objects_in_PostgreSQL_finds_one_that_was_acquired_before_another_but_stored_after_it()
    {
        using var journal = postgres.Open(SharedPostgres.NewSchema());
        var objects = new StoredPrivateObjects(journal);
        var (late, early) = (CreateEntry("late"), CreateEntry("early"));
        var epoch = journal.Acquire(late.Entry);
        journal.Append([new(early.Entry, [early], journal.Acquire(early.Entry))]);
        Assert.Equal([early.Entry], objects.Current().Select(one => one.ObjectId));

        journal.Append([new(late.Entry, [late], epoch)]);
        Assert.Equal([late.Entry, early.Entry], objects.Current().Select(one => one.ObjectId));
    }

    private static JournalEntry CreateEntry(string seed)
    {
        Literal payload = Literal.Map.Of(("type", PrivateType.Id), ("seed", seed));
        return new(new Header(CanonicalJson.Hash(payload), Position.Empty), JsonText.Write(payload), ReadOnlyMemory<byte>.Empty);
    }
}
