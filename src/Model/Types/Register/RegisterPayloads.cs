namespace Hhs.Model.Types.Register;

/// <summary>Payloads of a register.</summary>
public static class RegisterPayloads
{
    /// <summary>A new register.</summary>
    public static Literal.Map Create(string seed, Literal? initial = null) => NativeCreate.Of(RegisterType.Id, seed).WithIf("initial", initial);

    /// <summary>Writes a value.</summary>
    public static Literal.Map Set(Literal value) => Literal.Map.Of(("action", "set"), ("value", value));

    /// <summary>Takes the value away.</summary>
    public static readonly Literal.Map Clear = Literal.Map.Of(("action", "clear"));

    /// <summary>Why an operation, free of nonce, author and signature, is none of a register; null if it is one.</summary>
    internal static Reject? Check(Literal.Map operation) => ClearFormat.Accepts(operation) || SetFormat.Accepts(operation) ? null
        : new(RejectCode.InvalidOperation, $"a register takes set, with a value of at most {PayloadValue.BytesMaxText} bytes, and clear");

    private static readonly PayloadFormat SetFormat = new(
        ("action", true, PayloadFormat.Constant("set")),
        ("value", true, PayloadValue.Small));

    private static readonly PayloadFormat ClearFormat = new(("action", true, PayloadFormat.Constant("clear")));
}
