using Hhs.Actors.Node;
using Hhs.Model.Types.Sequence;

namespace Hhs.Node;

/// <summary><c>hhs move</c>: moves one item of a list.</summary>
internal static class MoveCommand
{
    public static Command Make()
    {
        var from = new Argument<int>("FROM") { Description = "Index of the item to move", CustomParser = Indices.IndexParser("FROM", 0) };
        var before = new Argument<int>("BEFORE")
        {
            Description = "Index of the item before which it goes, counted before the move; -1 for the end",
            CustomParser = Indices.IndexParser("BEFORE", -1),
        };
        var at = ObjectCommand.AtOption();
        return ObjectCommand.WithWriteAction(new Command("move", "Move one item of a list") { from, before, at }, async (parsed, _, handle) =>
        {
            if (handle.TypeId != SequenceType.Id) throw TypeNames.WrongTypeError(handle, "move", "list");
            var list = new SequenceHandle(await Indices.PinVersionAsync(handle, parsed.GetValue(at)!));
            var items = await list.ItemsAsync();
            int moved = parsed.GetValue(from);
            Indices.RequireRange(moved, 1, items.Count);
            int target = Indices.ResolveIndex(parsed.GetValue(before), items.Count);
            return (await list.MoveAsync(moved, target), $"moved 1 item: {Values.Excerpt(items[moved])}");
        });
    }
}
