namespace Hhs.Model.Types.GrowSet;

/// <summary>Builds the payloads that create and change a grow-only set.</summary>
public static class GrowSetPayloads
{
    /// <summary>The maximum number of elements in one add operation or create payload.</summary>
    internal const int ElementsMax = 1024;

    /// <summary>Returns the payload that creates a grow-only set.</summary>
    public static Literal.Map Create(string seed, params ReadOnlySpan<Literal> initial) =>
        NativeCreate.Of(GrowSetType.Id, seed).WithIf("initial", initial.Length == 0 ? null : new Literal.Array(initial.ToArray()));

    /// <summary>Returns the operation that adds 1 to 1024 elements.</summary>
    public static Literal.Map Add(params ReadOnlySpan<Literal> elements) =>
        Literal.Map.Of(("action", "add"), ("elements", new Literal.Array(elements.ToArray())));

    /// <summary>
    /// Returns the reason why an operation is invalid for a grow-only set, or null if it is valid.
    /// The caller must first remove the operation's nonce, author and signature.
    /// </summary>
    internal static Reject? Check(Literal.Map operation) =>
        AddFormat.Accepts(operation) && ((Literal.Array)operation["elements"]!).Items.Length > 0 ? null
        : new(RejectCode.InvalidOperation, $"a grow-only set takes add, with 1 to 1024 elements of at most {PayloadValue.BytesMaxText} bytes each");

    private static readonly PayloadFormat AddFormat = new(
        ("action", true, PayloadFormat.Constant("add")),
        ("elements", true, PayloadFormat.ArrayOf(PayloadValue.WithinLimit, ElementsMax)));
}
