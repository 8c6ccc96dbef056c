using System.Globalization;
using Hhs.Actors.Node;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary><c>hhs inc</c>: adds to a counter, or to a number in a row of a map.</summary>
internal static class IncCommand
{
    public static Command Make()
    {
        var words = new Argument<string[]>("[KEY COLUMN] N")
        {
            Description = "What to add, negative or positive. For a counter: N, or nothing for 1. For a row of a map: KEY COLUMN N",
            Arity = new ArgumentArity(0, 3),
        };
        words.Validators.Add(result =>
        {
            if (result.Tokens.Count == 1) Numbers.Parser("N", "5 or -3", long.MinValue, long.MaxValue)(result);
        });
        return ObjectCommand.WithWriteAction(new Command("inc", "Add to a counter, or to a map's cell") { words }, async (parsed, _, handle) =>
            (handle.TypeId, parsed.GetValue(words) ?? []) switch
            {
                (CounterType.Id, []) => await AddAsync(new(handle), 1),
                (CounterType.Id, [var amount]) => await AddAsync(new(handle), long.Parse(amount, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture)),
                (CounterType.Id, _) => throw CommandException.BadInput("a counter has no rows and columns: hhs inc COUNTER N"),
                (RecordType.Id, [var key, var column, var amount]) => await AddAsync(handle, key, column.Replace('/', '-'), amount),
                (RecordType.Id, _) => throw CommandException.BadInput($"for a map, name the row, the column and the amount: {Usage}"),
                _ => throw TypeNames.WrongTypeError(handle, "inc", "counter or map"),
            });
    }

    private static async Task<(ContentHash?, string)> AddAsync(CounterHandle counter, long amount)
    {
        if (amount == 0) throw ZeroAmountError;
        return (await counter.IncrementAsync(amount), $"added {amount}");
    }

    private static async Task<(ContentHash?, string)> AddAsync(ObjectHandle map, string key, string column, string typed)
    {
        if (column.Length == 0) throw CommandException.BadInput($"the name of the column is empty: {Usage}");
        if (!ItemNumber.TryParse(typed.StartsWith('+') ? typed[1..] : typed, out decimal amount))
            throw CommandException.BadInput($"N must be a number such as 5 or -0.25, with at most {ItemNumber.LimitsText}: '{Values.Excerpt(typed)}' is not");
        if (amount == 0) throw ZeroAmountError;
        string cell = Values.Excerpt(StoredItem.Field(key, column));
        try
        {
            return (await map.ApplyAsync(new AdditionMessages.Add(key, [(column, amount)])), $"added {ItemNumber.ToText(amount)} to {cell}");
        }
        catch (HhsException refused) when (refused.Why == AdditionMessages.NoSuchItem || refused.Why == MapMessages.NothingToDo)
        {
            string reason = refused.Why == MapMessages.NothingToDo ? "it is null" : "the map has no such row";
            throw new HhsException(new(RejectCode.InvalidOperation, $"nothing added to {cell}: {reason}. Set a number first: hhs set MAP KEY COLUMN VALUE"));
        }
    }

    private static CommandException ZeroAmountError => CommandException.BadInput("adding 0 changes nothing: give another N");

    private const string Usage = "hhs inc MAP KEY COLUMN N";
}
