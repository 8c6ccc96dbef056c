using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer.Store;

namespace Hhs.Peer.Tests.Store;

/// <summary>A store replaces entries and settings in one commit.</summary>
public sealed class ReplacementTests
{
    private static readonly JournalEntry Root = EntryOf("root"), Bad = EntryOf("bad", Root), Later = EntryOf("later", Bad), Replayed = EntryOf("later", Root);
    private static readonly LogReplacement Replacement = new(Root.Entry, new HashSet<ContentHash> { Bad.Entry }, [Replayed], [("old", null), ("new", [])]);

    private readonly MemoryFile _file = new();

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Descendants_are_removed_too_and_a_failed_call_changes_nothing(bool isFile)
    {
        using var journal = Fill(isFile ? new FileJournal(_file) : new MemoryJournal());
        Assert.Throws<JournalException>(() => journal.Replace(Replacement with { Added = [EntryOf("orphan", Later)] }));
        AssertContents(journal, "old", Root, Bad, Later);

        journal.Replace(Replacement);
        AssertContents(journal, "new", Root, Replayed);
    }

    [Fact]
    public void A_file_that_ends_at_any_byte_has_the_old_or_the_new_contents()
    {
        using var journal = Fill(new FileJournal(_file));
        int before = _file.Bytes.Length;
        journal.Replace(Replacement);

        for (int length = before; length < _file.Length; length++) AssertContents(Open(_file.Bytes[..length]), "old", Root, Bad, Later);
        AssertContents(Open(_file.Bytes), "new", Root, Replayed);
    }

    [Fact]
    public void Removed_data_stays_removed_if_a_torn_compaction_destroys_only_the_record_of_the_removal()
    {
        using var journal = Fill(new FileJournal(_file));
        int start = _file.Bytes.Length;
        journal.Replace(Replacement);
        int length = _file.Bytes.Length - start;
        journal.PutSetting("ballast", new byte[2 << 20]);
        byte[] beginning = _file.Bytes[..start], beforeOverwrite = [];
        _file.Crashes = () =>
        {
            if (_file.Bytes.AsSpan().StartsWith(beginning)) beforeOverwrite = [.. _file.Bytes];
            return false;
        };
        journal.PutSetting("ballast", null);
        Assert.True(_file.Length < beforeOverwrite.Length);

        Array.Clear(beforeOverwrite, start, length);
        AssertContents(Open(beforeOverwrite), "new", Root, Replayed);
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
