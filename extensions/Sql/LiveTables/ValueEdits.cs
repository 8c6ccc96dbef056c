using System.Numerics;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Translates the SQL edits of a counter, text or register into operations.
/// For a counter or text, only the difference from the old value is written, so that it merges with concurrent changes.
/// </summary>
/// <param name="table">The table.</param>
/// <param name="type">The id of the object's type.</param>
internal sealed class ValueEdits(TableUpdate table, string type) : EditPlanner(table)
{
    // The counter value that the row showed just before each edit, by the edit's sequence number.
    // It is known only if the preceding edit wrote a valid number.
    private readonly Dictionary<long, BigInteger> _before = [];
    private BigInteger? _last;

    /// <inheritdoc/>
    public override bool AppliesDifferences => type == CounterType.Id;

    /// <inheritdoc/>
    public override Task InspectAsync(IReadOnlyList<Edit> edits, ObjectHandle shown, CancellationToken cancel)
    {
        foreach (var edit in AppliesDifferences ? edits : [])
        {
            if (_last is { } before) _before[edit.Number] = before;
            _last = edit.Cells is [var cell] && BigInteger.TryParse(TextOf(cell.Value), out var total) ? total : null;
        }
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public override async Task<IReadOnlyList<EditBatch>> PlanAsync(IReadOnlyList<Edit> edits, ObjectHandle current, CancellationToken cancel) =>
        [new(edits, await OperationsAsync(edits, current, cancel).ConfigureAwait(false))];

    private async Task<IReadOnlyList<IObjectCommand>> OperationsAsync(IReadOnlyList<Edit> edits, ObjectHandle current, CancellationToken cancel)
    {
        var written = edits[^1].Cells[0].Value;
        switch (type)
        {
            case CounterType.Id:
                foreach (var edit in edits) ParseInteger(edit.Cells[0].Value);
                // The increment is the written value minus the row's previous value.
                // If no earlier edit has written the row, the previous value is the counter's total.
                if (!_before.TryGetValue(edits[0].Number, out var previous))
                    previous = await new CounterHandle(current).ValueAsync(null, cancel).ConfigureAwait(false);
                return Difference(previous, written) is var increment and not 0 ? [new CounterMessages.Increment(increment)] : [];
            case TextType.Id:
                string text = TextOf(written);
                var (start, removed, added) = RunEdits.DifferingRange(await new TextHandle(current).TextAsync(null, cancel).ConfigureAwait(false), text);
                var deleted = removed == 0 ? []
                    : await current.AskAsync<IReadOnlyList<Literal.Map>>(new TextMessages.PlanDelete(start, removed), null, cancel).ConfigureAwait(false);
                var inserted = added == 0 ? []
                    : PayloadSplitter.Split(text.Substring(start, added)).Reverse().Select(part => new TextMessages.Insert(start, part));
                return [.. deleted.Select(operation => new ObjectMessages.Operation(operation)), .. inserted];
            case RegisterType.Id when written.Equals(ItemJson.Absent): return [new RegisterMessages.Clear()];
            case RegisterType.Id:
                return [new RegisterMessages.Set(
                    CellValue.ConvertLike(await new RegisterHandle(current).ValueAsync(null, cancel).ConfigureAwait(false), written))];
            default: throw Refusal($"nobody can write a {Reject.Excerpt(type)} here");
        }
    }

    /// <summary>Returns the increment that changes a counter's total to the written value.</summary>
    /// <exception cref="HhsException">The value is not a whole number, or the increment does not fit into 64 bits.</exception>
    public static long Difference(BigInteger before, Literal written)
    {
        var increment = ParseInteger(written) - before;
        return BigInteger.Abs(increment) <= long.MaxValue ? (long)increment : throw Refusal("one operation adds no more than 64 bits have room for");
    }

    /// <summary>Returns the value that was written to a text or counter as a string. NULL becomes an empty string.</summary>
    public static string TextOf(Literal written) =>
        written is Literal.String { Value: var text } ? text : written.Equals(ItemJson.Absent) ? "" : written.ToString()!;

    private static BigInteger ParseInteger(Literal written) =>
        BigInteger.TryParse(TextOf(written), out var total) ? total : throw Refusal("a counter is a whole number");
}
