namespace Hhs.Model.Types.Log;

/// <summary>Payloads of a log.</summary>
public static class LogPayloads
{
    /// <summary>A new, empty log.</summary>
    public static Literal.Map Create(string seed) => NativeCreate.Of(LogType.Id, seed);

    /// <summary>Appends a record.</summary>
    public static Literal.Map Append(Literal value) => Literal.Map.Of(("action", "append"), ("value", value));
}
