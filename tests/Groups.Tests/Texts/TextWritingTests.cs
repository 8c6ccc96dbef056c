using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;
using Hhs.Replicas;
using static Hhs.Groups.Tests.Texts.Minutes;

namespace Hhs.Groups.Tests.Texts;

public sealed class TextWritingTests
{
    private readonly Typist _ann, _bob;

    public TextWritingTests()
    {
        var (start, order, random) = (With("one\ntwo\nthree"), new List<GroupWrite>(), new Random(1));
        (_ann, _bob) = (new("ann", start, order, random), new("bob", start, order, random));
    }

    [Fact]
    public void Words_that_two_people_type_at_one_place_do_not_mix_and_each_is_one_run()
    {
        for (int i = 0; i < 3; i++)
        {
            _ann.Type(new TextSplice(3 + i, 0, "a"));
            _bob.Type(new TextSplice(3 + i, 0, "b"));
            SyncAll();
        }

        Assert.Equal([new(6, 0, "aaa")], _bob.CatchUp());
        Assert.Equal("onebbbaaa\ntwo\nthree", _bob.Editor);
        Assert.Equal(4, _bob.View.Final.Notes().Runs.Length);
    }

    [Fact]
    public void Only_the_first_write_of_an_editor_is_not_marked_as_typing()
    {
        _ann.Type(new TextSplice(0, 0, "a"));
        _ann.Type(new TextSplice(1, 0, "b"));
        _ann.Ask<bool>(new GroupTextMessages.Open(Typist.Place));
        _ann.Type(new TextSplice(2, 0, "c"));

        Assert.Equal([false, true, false], _ann.Unsent.Select(write => GroupTransactions.IsTyping(write.Transaction)));
    }

    [Fact]
    public void An_editor_keeps_its_version_through_any_number_of_other_writes()
    {
        for (int i = 0; i < 600; i++) Assert.True(_ann.Write(Set("title", $"{i}")));

        Assert.NotNull(_ann.Type(new TextSplice(3, 0, "!")));
        Assert.Empty(_ann.CatchUp());
    }

    [Fact]
    public void A_repeated_edit_with_the_same_mark_is_written_once()
    {
        var edit = new ObjectMessages.At(_ann.Version, Typist.Place.Wrap(new GroupTextMessages.Edit([new(0, 0, "x")], "mark")));

        Assert.Equal(_ann.Write(edit), _ann.Write(edit));
        Assert.Equal("xone\ntwo\nthree", _ann.Present);
    }

    [Fact]
    public void A_saved_string_merges_with_edits_of_the_lines_between_its_changes()
    {
        var saved = new StoredItem(Key, true, Literal.Map.Of((Field, "ONE\ntwo\nthree\nfour"), ("title", "Roof")));
        Assert.NotNull(_ann.Write(new GroupMapMessages.Write(Map, new MapMessages.Put([saved]))));
        _bob.Type(new TextSplice(7, 0, "!"));

        _bob.Sync();
        SyncAll();

        Assert.Equal("ONE\ntwo!\nthree\nfour", _bob.Present);
        Assert.Equal("Roof", _bob.View.Final[Map]![Key]!.Text("title"));
    }

    [Fact]
    public void Saved_strings_neither_double_nor_bring_back_the_words_between_their_changes()
    {
        _ann.Write(Set(Field, "teh key is under the mat, says bob"));
        SyncAll();

        Save(_ann, "The key is under the mat, says Bob");
        Save(_bob, "teh spare key is, says bob.");
        SyncAll();

        Assert.Equal("The spare key is, says Bob.", _ann.Present);

        static void Save(Typist typist, string text) =>
            Assert.NotNull(typist.Write(new GroupMapMessages.Write(Map, new MapMessages.Put([new StoredItem(Key, true, Literal.Map.Of((Field, text)))]))));
    }

    [Fact]
    public void Rolled_back_typing_is_one_entry_with_its_corrections_and_a_retry_puts_it_in_place()
    {
        _ann.Type(new TextSplice(3, 0, " wrod"));
        _ann.Type(new TextSplice(5, 2, "or"));
        _ann.Type(new TextSplice(8, 0, "s"), new TextSplice(9, 4, ""));
        _bob.Write(Set("locked", true));
        _bob.Sync();
        SyncAll();

        var lost = Assert.Single(_ann.Review).Account;
        Assert.Equal([" words"], TextOperation.PassagesOf(Assert.Single(lost.Operations).Payload));
        Assert.False(_ann.Resolve(lost.Entry, "retry"));
        _ann.Write(Set("locked", false));
        Assert.True(_ann.Resolve(lost.Entry, "retry"));
        SyncAll();

        Assert.Equal("one words\nthree", _bob.Present);
        Assert.Empty(_ann.Review);
    }

    [Fact]
    public void Typing_into_a_text_that_was_replaced_is_retried_at_its_end()
    {
        _ann.Type(new TextSplice(3, 0, "!"));
        _bob.Write(Set(Field, "new"));
        _bob.Sync();
        SyncAll();

        Assert.True(_ann.Resolve(Assert.Single(_ann.Review).Account.Entry, "retry"));

        Assert.Equal("new!", _ann.Present);
    }

    [Theory]
    [InlineData(true, "One word.", "One word."), InlineData(true, "One.", "One. word"), InlineData(false, "One word.", "One word. word")]
    public void A_retry_on_a_replaced_text_that_has_the_typing_repeats_it_only_if_it_was_refused(bool isUnknown, string replacement, string expected)
    {
        _ann.Type(new TextSplice(3, 0, " wrod"));
        _ann.Type(new TextSplice(5, 2, "or"));
        foreach (var write in _ann.Unsent) _ann.View.AddToReview(write, isUnknown ? Outbox.OutcomeUnknown : EntryJudge.MayNotWrite);
        _ann.Unsent.Clear();
        _bob.Write(Set(Field, replacement));
        SyncAll();

        _ann.Resolve(Assert.Single(_ann.Review).Account.Entry, "retry");

        Assert.Equal(expected, _ann.Present);
    }

    [Fact]
    public void A_retry_writes_the_rest_of_typing_whose_beginning_a_copy_of_the_device_has_sent()
    {
        _ann.IsOffline = true;
        _ann.Type(new TextSplice(3, 0, " wrd"));
        var copied = Assert.Single(_ann.Unsent);
        _ann.Type(new TextSplice(5, 1, "or"));
        _ann.Type(new TextSplice(8, 0, "s"), new TextSplice(9, 4, ""));
        _ann.View.AddToReview(Assert.Single(_ann.Unsent), Outbox.OutcomeUnknown);
        _ann.Unsent[0] = copied;
        SyncAll();

        Assert.True(_ann.Resolve(Assert.Single(_ann.Review).Account.Entry, "retry"));

        Assert.Equal("one words\nthree", _ann.Present);
    }

    [Fact]
    public void Typing_behind_letters_that_were_rolled_back_goes_behind_the_nearest_earlier_letter()
    {
        _ann.Type(new TextSplice(3, 0, "lost"));
        _bob.Write(Set("locked", true));
        _bob.Sync();
        _ann.Sync();
        _ann.Write(Set("locked", false));

        _ann.Type(new TextSplice(7, 0, "!"));

        Assert.Equal([new(3, 4, "")], _ann.CatchUp());
        Assert.Equal("one!\ntwo\nthree", _ann.Editor);
    }

    [Fact]
    public void Each_step_can_be_undone_and_redone_and_the_letters_of_others_stay()
    {
        ContentHash[] steps = [_ann.Type(new TextSplice(3, 0, "abc"))!.Value, _ann.Type(new TextSplice(4, 1, ""))!.Value];
        _bob.Type(new TextSplice(0, 0, ">"));
        SyncAll();

        var second = _ann.Write(new PatchMessages.Undo([steps[1]]))!;
        Assert.Equal(">oneabc\ntwo\nthree", _ann.Present);
        var first = _ann.Write(new PatchMessages.Undo([steps[0]]))!;
        Assert.Equal(">one\ntwo\nthree", _ann.Present);
        _ann.Write(new PatchMessages.Undo(first));
        Assert.Equal(">oneabc\ntwo\nthree", _ann.Present);
        _ann.Write(new PatchMessages.Undo(second));
        Assert.Equal(">oneac\ntwo\nthree", _ann.Present);
    }

    [Fact]
    public void An_unsent_write_absorbs_further_typing_without_its_corrected_letters_and_each_step_can_be_undone()
    {
        _ann.IsOffline = true;
        _ann.Type(new TextSplice(3, 0, " secret"));
        _ann.Type(new TextSplice(0, 0, "<"));
        var correction = _ann.Type(new TextSplice(5, 6, "more"), new TextSplice(12, 4, ""))!.Value;
        _ann.Type(new TextSplice(9, 0, "!"));

        Assert.DoesNotContain("secret", $"{Assert.Single(_ann.Unsent).Transaction}", StringComparison.Ordinal);
        Assert.False(GroupTransactions.IsTyping(_ann.Unsent[0].Transaction));
        _bob.Type(new TextSplice(13, 0, "?"));
        _bob.Sync();
        SyncAll();
        Assert.Equal("<one more!\nthree?", _bob.Present);
        Assert.Equal([new(16, 0, "?")], _ann.CatchUp());
        _ann.Write(new PatchMessages.Undo([correction]));
        Assert.Equal("<one secret!\ntwo\nthree?", _ann.Present);
    }

    [Fact]
    public void A_write_absorbs_no_more_than_the_rules_allow_at_once()
    {
        string rules = Rules.Replace("author != 'eve' || !('notes' in changed)", "after.notes.size() <= before.notes.size() + 2", StringComparison.Ordinal);
        var ann = new Typist("ann", With("", rules), [], new(1)) { IsOffline = true };

        for (int i = 0; i < 5; i++) Assert.NotNull(ann.Type(new TextSplice(i, 0, "a")));

        Assert.Equal(3, ann.Unsent.Count);
        ann.Sync();
        Assert.Equal("aaaaa", ann.View.Final.Notes().Text);
    }

    [Fact]
    public void An_undo_brings_back_nothing_that_was_erased()
    {
        var deletion = _ann.Type(new TextSplice(0, 4, ""))!.Value;
        SyncAll();

        _ann.View.Forget();
        _ann.Write(new PatchMessages.Undo([deletion]));

        Assert.Equal("two\nthree", _ann.Present);
    }

    [Fact]
    public void A_cursor_follows_its_letter_and_fits_no_other_text()
    {
        int[] indexes = [0, 5, 13];
        SequenceCursor[] cursors = [.. indexes.Select(index => _ann.Ask<SequenceCursor>(Typist.Place.Wrap(new TextMessages.CursorAt(index, false))))];
        _bob.Type(new TextSplice(0, 0, ">>"), new TextSplice(4, 3, ""));
        var other = Typist.Place with { Key = "door" };
        _bob.Write(GroupPayloads.Put("door", Literal.Map.Of((Field, "some other text"))));

        Assert.Equal([0, 6, 12], _bob.Ask<int[]>(Typist.Place.Wrap(new EditMessages.Find(cursors))));
        Assert.Equal([-1, -1, -1], _bob.Ask<int[]>(other.Wrap(new EditMessages.Find(cursors))));
    }

    [Fact]
    public void Letters_in_a_long_text_keep_only_a_bounded_number_of_its_copies()
    {
        _ann.Type(new TextSplice(0, 0, new('a', 130_000)));
        _ann.Sync();
        var versions = Enumerable.Range(0, 200).Select(_ =>
        {
            _ann.Type(new TextSplice(0, 0, "b"));
            _ann.Sync();
            return _ann.View.Version;
        }).ToArray();

        Assert.InRange(versions.Count(version => _ann.View.States.Find(version) is not null), 1, 130);
    }

    [Fact]
    public void A_base_whose_runs_take_all_ids_refuses_an_insert_and_does_not_hang_the_writer()
    {
        var start = With("a");
        var runs = ItemMap.Empty.With(Key, Literal.Map.Of((Field, TextRun.ToList([new(1, 1), new(2, TextRun.IdMax - 1, 1)]))));
        var ann = new Typist("ann", GroupItems.Of(start.Rules, [(Map, start[Map]!), ("Agenda/runs", runs)]), [], new(1));

        Assert.Null(ann.Type(new TextSplice(0, 0, "b")));
    }

    private void SyncAll()
    {
        _ann.Sync();
        _bob.Sync();
        _ann.Read();
    }
}
