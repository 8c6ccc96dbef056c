using System.Text;

namespace Hhs.Model;

/// <summary>The format of a transaction's steps: the order of its changes. Source: docs/protocol/row-transactions.md#steps.</summary>
/// <remarks>
/// A step names its item by the index among the transaction's sorted keys.
/// Its values are a JSON text, so that no release finds an item or an attachment in them.
/// </remarks>
internal static class TransactionSteps
{
    public const string Mark = "~hhs-steps";

    /// <summary>The maximum number of steps. Beyond it, a writer keeps only each item's last step, and a reader ignores the rest.</summary>
    public const int CountMax = 10_000;

    /// <summary>The maximum size of all steps, with the same results as for <see cref="CountMax"/>.</summary>
    public const int BytesMax = 512 << 10;

    /// <summary>Returns true if the value of a mark is well-formed.</summary>
    public static bool IsValid(Literal? mark)
    {
        if (mark is not Literal.Array steps) return false;
        foreach (var step in steps.Items)
        {
            if (step is not (Literal.Number or Literal.Array { Items: [Literal.Number, Literal.String] })) return false;
        }
        return true;
    }

    /// <summary>Returns the marks for the first parts of a transaction. A single step needs none.</summary>
    /// <param name="steps">The steps. Those of other items than <paramref name="keys"/> are left out.</param>
    /// <param name="keys">The distinct keys of the transaction.</param>
    public static List<Literal> Write(IReadOnlyList<ItemStep> steps, IEnumerable<string> keys)
    {
        var indexes = keys.Order(StringComparer.Ordinal).Index().ToDictionary(key => key.Item, key => key.Index, StringComparer.Ordinal);
        var written = Normalize([.. steps.Where(step => indexes.ContainsKey(step.Key))])
            .Select(step => ToLiteral(indexes[step.Key], step.Values))
            .Where(step => SizeOf(step) < PayloadValue.BytesMax)
            .ToList();
        if (written.Count > CountMax || written.Sum(step => (long)SizeOf(step)) > BytesMax) written.RemoveAll(step => step is Literal.Array);
        return written.Count > 1 ? ToMarks(written) : [];
    }

    /// <summary>Returns the steps in the untrusted parts of a transaction, without the malformed ones.</summary>
    public static List<ItemStep> Read(IReadOnlyList<Literal.Map> parts)
    {
        var written = parts.Select(part => (part["fields"] as Literal.Map)?[Mark]).Where(IsValid).SelectMany(mark => ((Literal.Array)mark!).Items.ToArray());
        string[] keys = [.. parts.SelectMany(ItemTransaction.KeysOf).Order(StringComparer.Ordinal)];
        var (steps, bytes) = (new List<ItemStep>(), 0);
        foreach (var step in written.Take(CountMax))
        {
            bytes += SizeOf(step);
            if (bytes > BytesMax) break;
            if (Read(step, keys) is { } read) steps.Add(read);
        }
        return Normalize(steps);
    }

    private static ItemStep? Read(Literal step, string[] keys)
    {
        var (number, text) = step is Literal.Array pair ? (pair.Items[0], (Literal.String)pair.Items[1]) : (step, null);
        if (!PayloadValue.TryReadInteger(number, 0, keys.Length - 1, out int index)) return null;
        if (text is null) return new(keys[index]);
        if (!LiteralReader.TryRead(Encoding.UTF8.GetBytes(text.Value), out var literal, out _) || literal is not Literal.Map values) return null;
        return PayloadBounds.Check(values, refusesLoneSurrogates: true) is null ? new(keys[index], values) : null;
    }

    // An item's last step has no values, and an earlier one without values says nothing.
    private static List<ItemStep> Normalize(List<ItemStep> steps)
    {
        var laterKeys = new HashSet<string>(StringComparer.Ordinal);
        var kept = new List<ItemStep>();
        for (int i = steps.Count - 1; i >= 0; i--)
        {
            if (laterKeys.Add(steps[i].Key)) kept.Add(new(steps[i].Key));
            else if (steps[i].Values is { Count: > 0 }) kept.Add(steps[i]);
        }
        kept.Reverse();
        return kept;
    }

    private static Literal ToLiteral(int index, Literal.Map? values) => values is null ? new Literal.Number(index) : new Literal.Array(index, $"{values}");

    private static List<Literal> ToMarks(List<Literal> steps)
    {
        var (marks, start, bytes) = (new List<Literal>(), 0, 0);
        for (int i = 0; i < steps.Count; i++)
        {
            int size = SizeOf(steps[i]);
            if (bytes + size >= PayloadValue.BytesMax)
            {
                marks.Add(new Literal.Array([.. steps[start..i]]));
                (start, bytes) = (i, 0);
            }
            bytes += size;
        }
        return [.. marks, new Literal.Array([.. steps[start..]])];
    }

    // The size includes a comma.
    private static int SizeOf(Literal step) => JsonText.Write(step).Length + 1;
}
