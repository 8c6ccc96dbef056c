using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Patches;

/// <summary>Cases that the oracle cannot tell, since it uses each character once: equal letters, long texts, and costs.</summary>
public sealed class TextPatchTests
{
    private readonly Device _ann = Device.Of(TextPayloads.Create("notes"));

    [Fact]
    public void Undoing_an_insertion_does_not_delete_equal_letters_that_were_typed_later_in_its_place()
    {
        var typed = Insert(_ann, 0, "hello");
        Delete(_ann, 0, 5);
        foreach (var (index, letter) in "help".Index()) Insert(_ann, index, $"{letter}");
        Assert.Empty(_ann.Undo(typed));
        Assert.Equal("help", TextOf(_ann));
    }

    [Fact]
    public void Undo_restores_equal_letters_that_were_deleted_one_by_one_and_then_removes_their_insertion()
    {
        IReadOnlyList<ContentHash>[] steps = [Insert(_ann, 0, "aaa"), Delete(_ann, 2, 1), Delete(_ann, 1, 1), Delete(_ann, 0, 1)];
        Assert.Equal(["a", "aa", "aaa", ""], Enumerable.Reverse(steps).Select(step => _ann.Undo(step).Count == 1 ? TextOf(_ann) : "nothing").ToArray());
    }

    [Theory]
    [InlineData("two", "one two three")]
    [InlineData("to", "one totwo three")]
    [InlineData("no two", "one no twotwo three")]
    public void Undo_does_not_restore_deleted_text_that_was_retyped_exactly(string typed, string undone)
    {
        Insert(_ann, 0, "one two three");
        var deleted = Delete(_ann, 4, 3);
        Insert(_ann, 4, typed);
        _ann.Undo(deleted);
        Assert.Equal(undone, TextOf(_ann));
    }

    [Fact]
    public void Undoing_a_deletion_that_two_devices_made_restores_only_the_missing_characters_in_place()
    {
        Insert(_ann, 0, "abc");
        var bob = _ann.Another();
        var (ofAnn, ofBob) = (Delete(_ann, 0, 3), Delete(bob, 0, 3));
        _ann.Undo(ofAnn);
        Delete(_ann, 1, 1);
        bob.Pull(_ann);
        bob.Undo(ofBob);
        Assert.Equal("abc", TextOf(bob));
    }

    [Fact]
    public void Two_concurrent_undos_of_a_deletion_restore_the_text_twice_and_deleting_one_copy_can_be_undone()
    {
        Insert(_ann, 0, "ab");
        var deleted = Delete(_ann, 0, 2);
        var bob = _ann.Another();
        _ann.Undo(deleted);
        bob.Undo(deleted);
        _ann.Pull(bob);
        _ann.Undo(Delete(_ann, 2, 2));
        Assert.Equal("abab", TextOf(_ann));
    }

    [Fact]
    public void Undoing_an_edit_that_typed_text_and_deleted_it_again_writes_nothing_despite_interleaved_writes()
    {
        var typed = Insert(_ann, 0, "oops");
        Insert(_ann, 2, "Bob");
        Assert.Empty(_ann.Undo([.. typed, .. Delete(_ann, 5, 2), .. Delete(_ann, 0, 2)]));
    }

    [Fact]
    public void A_restore_does_not_rewrite_text_that_an_undo_has_brought_back()
    {
        Insert(_ann, 0, "one two");
        var version = _ann.Version;
        _ann.Undo(Delete(_ann, 0, 3));
        Assert.Empty(_ann.Write(new PatchMessages.Restore(version)));
        Delete(_ann, 1, 1);
        Assert.Equal(2, _ann.Write(new PatchMessages.Restore(version)).Count);   // the insert, and the entry that says who wrote it
        Assert.Equal("one two", TextOf(_ann));
    }

    [Fact]
    public void Undo_restores_a_long_text_in_several_inserts_without_splitting_a_surrogate_pair()
    {
        var ann = Device.Of(TextPayloads.Create("diary"), isPrivate: true);
        string half = string.Concat(Enumerable.Repeat("😀", 20_000));
        IReadOnlyList<ContentHash> typed = [.. Insert(ann, 0, half), .. Insert(ann, half.Length, half)];
        Assert.Equal(2, ann.Undo(Delete(ann, 0, 2 * half.Length)).Count);
        Assert.Equal(half + half, TextOf(ann));
        ann.Undo(typed);
        Assert.Equal("", TextOf(ann));
    }

    [Fact]
    public void Undo_and_redo_allocate_about_the_same_memory_with_a_history_sixteen_times_as_long()
    {
        Allocated(10);   // what is allocated once
        Assert.InRange(Allocated(3_200), 1, Allocated(200) * 3 / 2);

        static long Allocated(int history)
        {
            var ann = Device.Of(TextPayloads.Create("long"));
            ann.Write([.. Enumerable.Range(0, history).Select(i => new TextMessages.Insert(i * 7 % (i + 1), "some words "))]);
            IReadOnlyList<ContentHash> step = [.. Delete(ann, 20, 20), .. Enumerable.Range(20, 50).SelectMany(index => Insert(ann, index, "x"))];
            // The least of some: now and then an array that holds all entries has to grow.
            return Enumerable.Range(0, 3).Min(_ =>
            {
                long before = GC.GetAllocatedBytesForCurrentThread();
                step = ann.Undo(ann.Undo(step));
                return GC.GetAllocatedBytesForCurrentThread() - before;
            });
        }
    }

    private static IReadOnlyList<ContentHash> Insert(Device device, int index, string text) => device.Write(new TextMessages.Insert(index, text));

    private static IReadOnlyList<ContentHash> Delete(Device device, int index, int count)
    {
        var payloads = device.Ask<IReadOnlyList<Literal.Map>>(new TextMessages.PlanDelete(index, count));
        return device.Write([.. payloads.Select(payload => new ObjectMessages.Operation(payload))]);
    }

    private static string TextOf(Device device) => device.Ask<string>(new TextMessages.GetText());
}
