namespace Hhs.Model.Types.Log;

/// <summary>Builds the payloads that create and change an append-only log.</summary>
public static class LogPayloads
{
    /// <summary>Returns the payload that creates an empty log.</summary>
    public static Literal.Map Create(string seed) => NativeCreate.Of(LogType.Id, seed);

    /// <summary>Returns the operation that appends a record.</summary>
    public static Literal.Map Append(Literal value) => Literal.Map.Of(("action", "append"), ("value", value));
}
