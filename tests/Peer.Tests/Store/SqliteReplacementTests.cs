using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Store;

/// <summary>A device's SQLite store replaces entries exactly as the store in memory does, and leaves no trace of them.</summary>
public sealed class SqliteReplacementTests : IDisposable
{
    private static readonly ContentHash Id = ObjectId(1);
    private readonly DeviceStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory, Trait("Category", "Long")]
    [InlineData(1, 4), InlineData(2, 16), InlineData(3, 256)]
    public void Random_replacements_of_entries_give_the_same_result_in_the_SQLite_store_as_in_the_memory_store(int seed, int blockEntries)
    {
        var random = new Random(seed);
        using IReplacingJournal expected = new MemoryJournal(), actual = _store.Open(blockEntries);
        foreach (var journal in (IJournal[])[expected, actual]) journal.Append(Id, Entry("root"));
        int refusals = 0;
        for (int step = 0; step < 60; step++)
        {
            var stored = expected.Names(Id);
            var removed = random.GetItems(stored, random.Next(3)).Except([stored[0]]).Append(ObjectId(9)).ToHashSet();
            // The text mentions another entry, which a block stores as a distance.
            var first = Entry($"{random.GetItems(stored, 1)[0]}", [.. random.GetItems(stored, random.Next(1, 3)).Distinct()]);
            var replacement = new LogReplacement(Id, removed, [first, .. Chain(random.Next(12), $"{step}", first.Entry)], [($"{step}", [1])]);

            bool isRefused = Record.Exception(() => expected.Replace(replacement)) is not null;
            if (isRefused) Assert.Equal(JournalFault.MissingPredecessor, Assert.Throws<JournalException>(() => actual.Replace(replacement)).Fault);
            else actual.Replace(replacement);
            refusals += isRefused ? 1 : 0;
            AssertSame(expected, actual, stored);
        }
        Assert.InRange(refusals, 1, 40);
        using var killed = _store.Killed();
        using var restarted = killed.Open();
        AssertSame(expected, restarted, []);
    }

    [Fact]
    public void A_SQLite_write_ahead_log_truncated_while_entries_are_replaced_gives_either_the_old_or_the_new_contents()
    {
        var chain = Chain(8);
        using IReplacingJournal journal = _store.Open(blockEntries: 4);
        journal.Append([new(Id, chain), new(ObjectId(2), chain)]);
        int before = _store.Read("-wal").Length;
        journal.Replace(new(Id, new HashSet<ContentHash> { chain[4].Entry }, [], [("moved", [])]) { Dropped = [ObjectId(2)] });

        byte[] log = _store.Read("-wal");
        var seen = new HashSet<(int Entries, int Objects, int Settings)>();
        for (int length = before; length <= log.Length; length += 4096)
        {
            using var killed = _store.Killed();
            File.WriteAllBytes(killed.Database + "-wal", log[..length]);
            using var restarted = killed.Open();
            seen.Add((restarted.Names(Id).Length, restarted.Objects.Count, restarted.Settings("").Count));
            Assert.Empty(restarted.Quarantine);
        }
        Assert.Equal([(8, 2, 0), (4, 1, 1)], seen);
    }

    // Rows of many sizes in random order make SQLite move rows between pages, which leaves copies that secure_delete misses.
    [Theory, Trait("Category", "Long")]
    [InlineData(2), InlineData(256)]
    public void A_scrub_leaves_no_byte_of_deleted_data_in_any_file(int blockEntries)
    {
        var random = new Random(1);
        // Blocks store Base64 text as uncompressed bytes, so the search finds the secret there too.
        byte[] secret = "secret of Acme 1\x7f?"u8.ToArray();
        string encoded = Convert.ToBase64String(secret);
        using IReplacingJournal journal = _store.Open(blockEntries);
        var last = new Dictionary<int, ContentHash>();
        var batches = new List<ObjectBatch>();
        for (int i = 0; i < 1500; i++)
        {
            int number = random.Next(100);
            string text = string.Concat(Enumerable.Repeat(number % 4 == 0 ? encoded : "Other1Data2ThatIs3Kept45", random.Next(1, 30)));
            var entry = Entry(text, last.TryGetValue(number, out var previous) ? [previous] : []);
            last[number] = entry.Entry;
            batches.Add(new(ObjectId(number), [entry]));
        }
        journal.Append(batches);
        journal.PutSetting(encoded, secret);
        _store.Query($"INSERT INTO quarantine (object, reason, body) VALUES (zeroblob(32), 'damaged', '{encoded}')");

        journal.Replace(new(ObjectId(0), journal.Names(ObjectId(0)).ToHashSet(), [], [(encoded, null)]));
        for (int number = 4; number < 100; number += 4) journal.Drop(ObjectId(number));
        long kept = journal.Objects.Sum(o => o.EntryCount);
        Assert.True(HasSecret());
        journal.Scrub();
        Assert.False(HasSecret());
        Assert.Equal(kept, journal.VerifyAll().Entries);

        bool HasSecret()
        {
            ReadOnlySpan<byte> all = [.. _store.Read(), .. _store.Read("-wal")];
            return all.IndexOf(secret) >= 0 || all.IndexOf(System.Text.Encoding.ASCII.GetBytes(encoded[..20])) >= 0;
        }
    }

    private static void AssertSame(IJournal expected, IJournal actual, ContentHash[] earlier)
    {
        Assert.Equal(expected.Objects, actual.Objects);
        Assert.Equal(expected.Names(Id), actual.Names(Id));
        Assert.Equal(expected.Settings("").Select(setting => setting.Key), actual.Settings("").Select(setting => setting.Key));
        foreach (var entry in earlier.Union(expected.Names(Id)))
        {
            Assert.Equal(expected.Contains(Id, entry), actual.Contains(Id, entry));
            Assert.Equal(expected.TryReadPayload(Id, entry, out var payload), actual.TryReadPayload(Id, entry, out var read));
            Assert.True(payload.Span.SequenceEqual(read.Span));
        }
        Assert.Empty(actual.Quarantine);
    }
}
