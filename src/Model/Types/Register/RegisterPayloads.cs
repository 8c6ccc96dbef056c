namespace Hhs.Model.Types.Register;

/// <summary>Builds the payloads that create and change a register.</summary>
public static class RegisterPayloads
{
    /// <summary>Returns the payload that creates a register.</summary>
    public static Literal.Map Create(string seed, Literal? initial = null) => NativeCreate.Of(RegisterType.Id, seed).WithIf("initial", initial);

    /// <summary>Returns the operation that writes a value.</summary>
    public static Literal.Map Set(Literal value) => Literal.Map.Of(("action", "set"), ("value", value));

    /// <summary>The operation that removes the register's value.</summary>
    public static readonly Literal.Map Clear = Literal.Map.Of(("action", "clear"));

    /// <summary>
    /// Returns the reason why an operation is invalid for a register, or null if it is valid.
    /// The caller must first remove the operation's nonce, author and signature.
    /// </summary>
    internal static Reject? Check(Literal.Map operation) => ClearFormat.Accepts(operation) || SetFormat.Accepts(operation) ? null
        : new(RejectCode.InvalidOperation, $"a register takes set, with a value of at most {PayloadValue.BytesMaxText} bytes, and clear");

    private static readonly PayloadFormat SetFormat = new(
        ("action", true, PayloadFormat.Constant("set")),
        ("value", true, PayloadValue.WithinLimit));

    private static readonly PayloadFormat ClearFormat = new(("action", true, PayloadFormat.Constant("clear")));
}
