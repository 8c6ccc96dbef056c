using Hhs.Actors.Node;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Node;

/// <summary><c>hhs delete</c>: deletes a range of a text or list.</summary>
internal static class DeleteCommand
{
    public static Command Make()
    {
        var from = new Argument<int>("FROM") { Description = "Index of the first character or item", CustomParser = Indices.IndexParser("FROM", 0) };
        var count = new Argument<int>("COUNT")
        {
            Description = "How many",
            DefaultValueFactory = _ => 1,
            CustomParser = Numbers.Parser("COUNT", "1 or 20", 1, int.MaxValue),
        };
        var at = ObjectCommand.AtOption();
        return ObjectCommand.WithWriteAction(new Command("delete", "Delete a range of a text or list") { from, count, at }, async (parsed, _, handle) =>
        {
            int first = parsed.GetValue(from), length = parsed.GetValue(count);
            var pinned = await Indices.PinVersionAsync(handle, parsed.GetValue(at)!);
            string deleted = handle.TypeId switch
            {
                TextType.Id => await DeleteAsync(new TextHandle(pinned), first, length),
                SequenceType.Id => await DeleteAsync(new SequenceHandle(pinned), first, length),
                _ => throw TypeNames.WrongTypeError(handle, "delete", "text or list"),
            };
            return (null, $"deleted {length}: {Values.Excerpt(deleted)}");
        });
    }

    private static async Task<string> DeleteAsync(TextHandle text, int first, int count)
    {
        string all = await text.TextAsync();
        Indices.RequireRange(first, count, all.Length);
        await text.DeleteAsync(first, count);
        return all.Substring(first, count);
    }

    private static async Task<string> DeleteAsync(SequenceHandle list, int first, int count)
    {
        var all = await list.ItemsAsync();
        Indices.RequireRange(first, count, all.Count);
        await list.DeleteAsync(first, count);
        return string.Join(", ", all.Skip(first).Take(Math.Min(count, ListedItemsMax)).Select(Values.Excerpt)) + (count > ListedItemsMax ? ", ..." : "");
    }

    private const int ListedItemsMax = 5;
}
