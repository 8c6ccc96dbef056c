namespace Hhs.Model.Types.GrowSet;

/// <summary>Payloads of a grow-only set.</summary>
public static class GrowSetPayloads
{
    /// <summary>Most elements of one add, and of a create payload.</summary>
    public const int ElementsMax = 1024;

    /// <summary>A new set.</summary>
    public static Literal.Map Create(string seed, params ReadOnlySpan<Literal> initial) =>
        NativeCreate.Of(GrowSetType.Id, seed).WithIf("initial", initial.Length == 0 ? null : new Literal.Array(initial.ToArray()));

    /// <summary>Adds 1 to 1024 elements.</summary>
    public static Literal.Map Add(params ReadOnlySpan<Literal> elements) =>
        Literal.Map.Of(("action", "add"), ("elements", new Literal.Array(elements.ToArray())));

    /// <summary>Why an operation, free of nonce, author and signature, is none of a grow-only set; null if it is one.</summary>
    internal static Reject? Check(Literal.Map operation) =>
        AddFormat.Accepts(operation) && ((Literal.Array)operation["elements"]!).Items.Length > 0 ? null
        : new(RejectCode.InvalidOperation, $"a grow-only set takes add, with 1 to 1024 elements of at most {PayloadValue.BytesMaxText} bytes each");

    private static readonly PayloadFormat AddFormat = new(
        ("action", true, PayloadFormat.Constant("add")),
        ("elements", true, PayloadFormat.ArrayOf(PayloadValue.Small, ElementsMax)));
}
