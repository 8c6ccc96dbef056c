using System.Numerics;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Parts;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Text;

namespace Hhs.Sql.Kept;

/// <summary>Edits of an object that is one value, as operations at the version that its row shows.</summary>
/// <remarks>They say what differs there, so that it merges with what others write.</remarks>
internal static class ValueEdits
{
    /// <summary>Writes what the row has in the end.</summary>
    /// <returns>The version that this leads to, and why the object does not take it; null if it does.</returns>
    /// <exception cref="HhsException">It cannot be stored now.</exception>
    public static async Task<(Position At, string? Why)> WriteAsync(ObjectHandle source, Position shown, IReadOnlyList<Edit> edits, CancellationToken cancel)
    {
        if (edits[^1].Trouble is { } trouble) return (shown, trouble);
        var seen = source.At(shown);
        try
        {
            var operations = await OperationsAsync(seen, edits[^1].Cells[0].Value, cancel).ConfigureAwait(false);
            // Nonces that follow from the edit: taken once more, after a crash, it makes the entries that are there already.
            var marked = operations.Select((operation, i) => new ObjectMessages.Marked($"{edits[0].Id}.{i}", operation));
            if (operations.Count > 0) await seen.ApplyAllAsync([.. marked], cancel).ConfigureAwait(false);
            return (seen.Version!, null);
        }
        catch (HhsException refused) when (refused.Why.Code is not (RejectCode.TimedOut or RejectCode.NotStored))
        {
            return (shown, refused.Message);
        }
    }

    private static async Task<IReadOnlyList<IObjectCommand>> OperationsAsync(ObjectHandle seen, Literal written, CancellationToken cancel)
    {
        string text = TextOf(written);
        switch (seen.TypeId)
        {
            case CounterType.Id:
                long more = Difference(await new CounterHandle(seen).ValueAsync(null, cancel).ConfigureAwait(false), written);
                return more == 0 ? [] : [new CounterMessages.Increment(more)];
            case TextType.Id:
                var (start, removed, added) = RunEdits.Between(await new TextHandle(seen).TextAsync(null, cancel).ConfigureAwait(false), text);
                var deleted = removed == 0 ? []
                    : await seen.AskAsync<IReadOnlyList<Literal.Map>>(new TextMessages.PlanDelete(start, removed), null, cancel).ConfigureAwait(false);
                var inserted = added == 0 ? [] : Parts.Of(text.Substring(start, added)).Reverse().Select(part => new TextMessages.Insert(start, part));
                return [.. deleted.Select(operation => new ObjectMessages.Operation(operation)), .. inserted];
            case RegisterType.Id when written.Equals(ItemJson.Absent): return [new RegisterMessages.Clear()];
            case RegisterType.Id:
                return [new RegisterMessages.Set(CellValue.Like(await new RegisterHandle(seen).ValueAsync(null, cancel).ConfigureAwait(false), written))];
            default: throw Refused($"nobody can write a {Reject.Excerpt(seen.TypeId)} here");
        }
    }

    /// <summary>What makes a counter's total another one.</summary>
    /// <exception cref="HhsException">Nothing does.</exception>
    public static long Difference(BigInteger before, Literal written)
    {
        if (!BigInteger.TryParse(TextOf(written), out var total)) throw Refused("a counter is a whole number");
        if (BigInteger.Abs(total - before) > long.MaxValue) throw Refused("one operation adds no more than 64 bits have room for");
        return (long)(total - before);
    }

    /// <summary>What was written to a text, or to a counter.</summary>
    public static string TextOf(Literal written) =>
        written is Literal.String { Value: var text } ? text : written.Equals(ItemJson.Absent) ? "" : written.ToString()!;

    private static HhsException Refused(string why) => new(new(RejectCode.InvalidOperation, why));
}
