using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Patches;

/// <summary>Patches where the oracle does not go: moves against moves, objects that come and go, and what no one operation holds.</summary>
public sealed class ContainerPatchTests
{
    private readonly Device _record = Device.Of(RecordPayloads.Create("record"));

    [Theory]
    [InlineData(2, """["b","a","c"]""")]   // the same item, moved on
    [InlineData(0, """["a","c","b"]""")]
    public void Undo_moves_a_list_item_back_unless_the_item_was_moved_again_since(int movedLater, string undone)
    {
        var list = Device.Of(SequencePayloads.Create("list"));
        list.Write(new SequenceMessages.Insert(0, "a", "b", "c"));
        var moved = list.Write(new SequenceMessages.Move(0, 3));
        list.Write(new SequenceMessages.Move(movedLater, movedLater == 2 ? 1 : 3));
        list.Undo(moved);
        Assert.Equal(undone, ValueOf(list));
    }

    [Fact]
    public void Undoing_an_insertion_keeps_an_item_that_was_changed_since_and_keeps_the_list_order()
    {
        var added = _record.Write(new ListMessages.Begin(), new ListMessages.Insert(0, ["z", "mine"]), Put("z", "text", "milk"), Put("mine", "text", "tea"));
        _record.Write(Put("z", "done", true), new ListMessages.Insert(2, ["a"]), Put("a", "text", "bread"));
        _record.Undo(added);
        Assert.Equal(["z", "a"], _record.Ask<IReadOnlyList<StoredItem>>(new ListMessages.Get()).Select(item => item.Key));
    }

    [Fact]
    public void Undo_removes_a_created_nested_object_and_redo_restores_it_with_its_contents()
    {
        var text = _record.Write(new RecordMessages.Add("notes", TextPayloads.Create("notes")))[0];
        var undone = _record.Undo([text, .. _record.Write(new ObjectMessages.Update(text, new TextMessages.Insert(0, "mine")))]);
        Assert.Empty(Fields());
        _record.Undo(undone);
        Assert.Equal((text, "mine"), (Assert.Single(Fields()).Child, TextIn(_record, text)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Undo_keeps_a_created_nested_object_that_another_writer_has_edited(bool isWithinTheStep)
    {
        var text = _record.Write(new RecordMessages.Add("notes", TextPayloads.Create("notes")))[0];
        var (first, second) = (Type(0, isWithinTheStep ? "Bob" : "Ann"), Type(3, isWithinTheStep ? "Ann" : "Bob"));
        _record.Undo([text, isWithinTheStep ? second : first]);
        Assert.Equal((text, "Bob"), (Assert.Single(Fields()).Child, TextIn(_record, text)));

        ContentHash Type(int index, string typed) => _record.Write(new ObjectMessages.Update(text, new TextMessages.Insert(index, typed)))[0];
    }

    [Fact]
    public void A_nested_log_with_new_records_blocks_a_restore_of_its_parent_and_is_skipped_by_undo()
    {
        var log = _record.Write(new RecordMessages.Add("log", LogPayloads.Create("log")))[0];
        var version = _record.Version;
        var step = _record.Write(new RecordMessages.Set(("title", "x")), new ObjectMessages.Update(log, new ObjectMessages.Do("append", 1)));
        var refused = _record.TryWrite(new PatchMessages.Restore(version));
        Assert.Equal((0, "a log has no undo: it cannot be restored or reverted"), (refused.Admitted.Count, refused.Refused!.Why.Detail));
        Assert.Equal([step[1]], _record.Ask<IReadOnlyList<ContentHash>>(new PatchMessages.Lasting([log, .. step])));
        _record.Undo(step);
        Assert.Equal("{}", ValueOf(_record));
    }

    [Fact]
    public void Undo_in_a_set_of_objects_reverts_edits_inside_the_objects_but_not_their_addition()
    {
        var set = Device.Of(SetPayloads.Create(new() { Seed = "texts", ContentType = TextType.Id }, forOriginals: false));
        var empty = set.Version;
        var text = set.Write(new SetMessages.Add(TextPayloads.Create("one")))[0];
        var typed = set.Write(new ObjectMessages.Update(text, new TextMessages.Insert(0, "typed")))[0];
        Assert.StartsWith("a set of objects has no undo", set.TryWrite(new PatchMessages.Restore(empty)).Refused!.Why.Detail, StringComparison.Ordinal);
        Assert.Equal([text], set.Ask<IReadOnlyList<ContentHash>>(new PatchMessages.Lasting([text, typed])));
        Assert.Single(set.Undo([text, typed]));
        Assert.Equal("", TextIn(set, text));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_set_in_the_format_of_the_TypeScript_version_with_barrier_operations_can_be_restored(bool ofAdds)
    {
        var set = Device.Of(SetPayloads.Create(new() { Seed = "s", InitialElements = ["milk"], SupportBarrierAdd = ofAdds, SupportBarrierDelete = !ofAdds }));
        set.Write(SetMessages.RemoveAny("milk"), new SetMessages.Add("tea"));
        set.Write(new PatchMessages.Restore([]));
        Assert.Equal("""["milk"]""", ValueOf(set));
    }

    [Fact]
    public void Record_fields_with_slashes_in_their_names_are_restored_exactly()
    {
        _record.Write(new RecordMessages.Set(("docs/", 1), ("docs/a.md", 2), ("src/b.cs", 3)));
        var (version, shown) = (_record.Version, ValueOf(_record));
        _record.Write(new RecordMessages.Set(("docs/", 4), ("docs/c.md", 5), ("src/d.cs", 6)), new RecordMessages.Remove("docs/a.md"));
        _record.Write(new PatchMessages.Restore(version));
        Assert.Equal(shown, ValueOf(_record));
    }

    [Fact]
    public void Undoing_the_winning_write_of_a_conflict_resolves_it_and_undoing_the_losing_write_does_nothing()
    {
        _record.Write(new RecordMessages.Set(("title", "old")));
        var other = _record.Another();
        var (one, two) = (_record.Write(new RecordMessages.Set(("title", "one"))), other.Write(new RecordMessages.Set(("title", "two"))));
        _record.Pull(other);
        var (shown, hidden) = Fields()[0].Value!.Equals((Literal)"one") ? (one, two) : (two, one);
        Assert.Empty(_record.Undo(hidden));
        _record.Undo(shown);
        Assert.Equal((Literal)"old", Assert.Single(Fields()[0].Candidates).Value);
    }

    [Fact, Trait("Category", "Long")]
    public void Undo_in_an_encrypted_object_restores_more_data_than_fits_in_one_operation()
    {
        var (record, list) = (Device.Of(RecordPayloads.Create("r"), isPrivate: true), Device.Of(SequencePayloads.Create("l"), isPrivate: true));
        Literal[] values = [.. Enumerable.Range(0, 1_100).Select(i => (Literal)new string('x', i < 12 ? 60_000 : 1))];
        record.Write([.. values.Take(100).Index().Chunk(10).Select(some => new RecordMessages.Set([.. some.Select(each => ($"f{each.Index}", each.Item))]))]);
        list.Write([.. values.Chunk(10).Select((some, i) => new SequenceMessages.Insert(i * 10, some))]);
        foreach (var device in new[] { record, list })
        {
            string shown = ValueOf(device);
            var emptied = device.Write(new PatchMessages.Restore([]));
            Assert.Equal(2, ValueOf(device).Length);
            device.Undo(emptied);
            Assert.Equal(shown, ValueOf(device));
        }
    }

    [Fact]
    public void Undo_reverts_a_counter_change_that_is_too_large_for_one_operation()
    {
        var counter = Device.Of(CounterPayloads.Create("c", 1));
        counter.Undo(counter.Write(new CounterMessages.Increment(long.MinValue), new CounterMessages.Increment(long.MinValue)));
        Assert.Equal("\"1\"", ValueOf(counter));
    }

    private IReadOnlyList<RecordField> Fields() => _record.Ask<IReadOnlyList<RecordField>>(new RecordMessages.GetFields());

    private static MapMessages.Put Put(string key, string property, Literal value) => new([new(key, true, Literal.Map.Of((property, value)))]);

    private static string TextIn(Device device, ContentHash text) => device.Ask<string>(new ObjectMessages.AskNested(text, new TextMessages.GetText()));

    private static string ValueOf(Device device) =>
        System.Text.Encoding.UTF8.GetString(JsonText.Write(device.Ask<PlainValue>(new ObjectMessages.GetValue()).Value!));
}
