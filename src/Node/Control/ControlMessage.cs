using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Node;

/// <summary>A message on the control socket, between a calling process and a running node. Each message is one line of JSON.</summary>
/// <remarks>
/// The caller sends a command and its input. The node responds with the output and the exit code.
/// Either side cancels the command by closing the connection.
/// </remarks>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "say")]
[JsonDerivedType(typeof(Begun), "begun")]
[JsonDerivedType(typeof(End), "end")]
[JsonDerivedType(typeof(Error), "error")]
[JsonDerivedType(typeof(Exit), "exit")]
[JsonDerivedType(typeof(Input), "input")]
[JsonDerivedType(typeof(Output), "output")]
[JsonDerivedType(typeof(Run), "run")]
[JsonDerivedType(typeof(Unreadable), "unreadable")]
[JsonDerivedType(typeof(Wanted), "wanted")]
internal abstract record ControlMessage
{
    /// <summary>The node's confirmation that it has started the command. After it, the caller must not fall back to running the command itself.</summary>
    public sealed record Begun : ControlMessage;

    /// <summary>The caller's standard input has ended.</summary>
    public sealed record End : ControlMessage;

    /// <summary>Text for the caller's standard error.</summary>
    public sealed record Error(string Text) : ControlMessage;

    /// <summary>The command has ended with an exit code.</summary>
    public sealed record Exit(int Code) : ControlMessage;

    /// <summary>A line of the caller's standard input.</summary>
    public sealed record Input(string Line) : ControlMessage;

    /// <summary>Text for the caller's standard output.</summary>
    public sealed record Output(string Text) : ControlMessage;

    /// <summary>The caller's request to run a command line.</summary>
    public sealed record Run(string[] Arguments) : ControlMessage;

    /// <summary>The caller cannot read the rest of its standard input.</summary>
    public sealed record Unreadable(string Why) : ControlMessage;

    /// <summary>The node's request for a line of the caller's standard input.</summary>
    /// <param name="IsSecret">Whether the caller's terminal must not echo the line.</param>
    public sealed record Wanted(bool IsSecret) : ControlMessage;

    public string ToLine() => JsonSerializer.Serialize(this);

    /// <summary>Parses a line of JSON. Returns null if the line is not a known message.</summary>
    public static ControlMessage? FromLine(string line)
    {
        try
        {
            return JsonSerializer.Deserialize<ControlMessage>(line);
        }
        // NotSupportedException means that the JSON has no type discriminator.
        catch (Exception failure) when (failure is JsonException or NotSupportedException)
        {
            return null;
        }
    }
}
