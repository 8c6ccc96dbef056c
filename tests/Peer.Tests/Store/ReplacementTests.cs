using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Store;

/// <summary>A store replaces entries and settings in one commit.</summary>
public sealed class ReplacementTests
{
    private static readonly JournalEntry Root = EntryOf("root"), Bad = EntryOf("bad", Root), Later = EntryOf("later", Bad), Replayed = EntryOf("later", Root);
    private static readonly LogReplacement Replacement = new(Root.Entry, new HashSet<ContentHash> { Bad.Entry }, [Replayed], [("old", null), ("new", [])]);

    private readonly MemoryFile _file = new();

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Replacing_stored_entries_also_removes_the_entries_based_on_them_and_a_failed_replacement_changes_nothing(bool isFile)
    {
        using var journal = Fill(isFile ? new FileJournal(_file) : new MemoryJournal());
        Assert.Throws<JournalException>(() => journal.Replace(Replacement with { Added = [EntryOf("orphan", Later)] }));
        AssertContents(journal, "old", Root, Bad, Later);

        journal.Replace(Replacement);
        AssertContents(journal, "new", Root, Replayed);
    }

    [Fact]
    public void A_store_file_truncated_at_any_byte_while_entries_are_replaced_has_either_the_old_or_the_new_contents()
    {
        using var journal = Fill(new FileJournal(_file));
        int before = _file.Bytes.Length;
        journal.Replace(Replacement);

        for (int length = before; length < _file.Length; length++) AssertContents(Open(_file.Bytes[..length]), "old", Root, Bad, Later);
        AssertContents(Open(_file.Bytes), "new", Root, Replayed);
    }

    [Fact]
    public void Removed_data_stays_removed_if_damage_destroys_the_record_of_the_removal_after_a_checkpoint()
    {
        using var journal = Fill(new FileJournal(_file));
        int start = _file.Bytes.Length;
        journal.Replace(Replacement);
        int length = _file.Bytes.Length - start;
        journal.PutSetting("ballast", new byte[300 << 10]);
        journal.PutSetting("ballast", null);

        Array.Clear(_file.Bytes, start, length);
        AssertContents(Open(_file.Bytes), "new", Root, Replayed);
    }

    [Fact]
    public void After_entries_are_replaced_the_store_file_has_a_new_format_header_that_tolerates_any_one_damaged_byte()
    {
        using var journal = Fill(new FileJournal(_file));
        journal.Replace(Replacement);
        Assert.NotEqual("HHSTORE1"u8.ToArray(), _file.Bytes[..8]);
        Assert.NotEqual(_file.Bytes[8..16], _file.Bytes[16..24]);

        for (int i = 0; i < RecordFraming.FileHeaderBytes; i++)
        {
            byte[] damaged = [.. _file.Bytes];
            damaged[i] ^= 3;
            AssertContents(Open(damaged), "new", Root, Replayed);
        }
    }

    [Fact]
    public void Scrubbing_deleted_data_from_a_store_file_that_does_not_shrink_keeps_all_settings_readable_at_each_step()
    {
        using var journal = new FileJournal(_file);
        journal.Replace(new(Root.Entry, new HashSet<ContentHash>(), [Root], [.. Enumerable.Range(0, 50).Select(i => ($"{i}", (byte[]?)[1]))]));
        long before = _file.Length;
        _file.Crashes = () =>
        {
            Assert.Equal(50, Open([.. _file.Bytes]).Settings("").Count);
            return false;
        };
        journal.Scrub();
        Assert.True(_file.Length > before);
        Assert.Equal(50, Open(_file.Bytes).Settings("").Count);
    }

    private static FileJournal Open(byte[] bytes) => new(new MemoryFile { Bytes = bytes });

    private static IReplacingJournal Fill(IReplacingJournal journal)
    {
        journal.Append([new(Root.Entry, [Root, Bad, Later])]);
        journal.PutSetting("old", new byte[1]);
        return journal;
    }

    private static void AssertContents(IJournal journal, string setting, params JournalEntry[] entries)
    {
        Assert.Equal(entries.Select(entry => entry.Entry), journal.ReadIndex(Root.Entry).Select(entry => entry.Header.Hash));
        Assert.Equal(Position.Of(entries[^1].Entry), Assert.Single(journal.Objects).Frontier);
        Assert.Equal(setting, Assert.Single(journal.Settings("")).Key);
    }

    private static JournalEntry EntryOf(string text, JournalEntry? previous = null)
    {
        var entry = Entry.Make(Literal.Map.Of(("text", text)), previous is null ? Position.Empty : Position.Of(previous.Entry));
        return new(entry.Header, JsonText.Write(entry.Payload), default);
    }
}
