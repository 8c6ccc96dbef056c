using System.Text.Json;
using System.Text.Json.Serialization;

namespace Hhs.Node.Control;

/// <summary>Message between a command and a running node on the control socket: one JSON object a line.</summary>
/// <remarks>The caller runs a command and supplies its input; the node answers with its output and exit code. Whoever hangs up cancels.</remarks>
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
    /// <summary>The node carries the command out: it must not be given to another.</summary>
    /// <param name="AsksForInput">Whether the node says <see cref="Wanted"/>. Older releases do not.</param>
    public sealed record Begun(bool AsksForInput = false) : ControlMessage;

    /// <summary>The standard input has ended.</summary>
    public sealed record End : ControlMessage;

    /// <summary>Text for the standard error.</summary>
    public sealed record Error(string Text) : ControlMessage;

    /// <summary>The command has ended.</summary>
    public sealed record Exit(int Code) : ControlMessage;

    /// <summary>A line of the standard input.</summary>
    public sealed record Input(string Line) : ControlMessage;

    /// <summary>Text for the standard output.</summary>
    public sealed record Output(string Text) : ControlMessage;

    /// <summary>Run a command.</summary>
    public sealed record Run(string[] Arguments) : ControlMessage;

    /// <summary>The rest of the standard input cannot be read.</summary>
    public sealed record Unreadable(string Why) : ControlMessage;

    /// <summary>The command waits for a line of the standard input.</summary>
    /// <param name="IsSecret">Whether a terminal is not to show it.</param>
    public sealed record Wanted(bool IsSecret) : ControlMessage;

    public string ToLine() => JsonSerializer.Serialize(this);

    /// <summary>Reads a line; null when it is none of the messages.</summary>
    public static ControlMessage? FromLine(string line)
    {
        try
        {
            return JsonSerializer.Deserialize<ControlMessage>(line);
        }
        catch (Exception failure) when (failure is JsonException or NotSupportedException)   // the latter where it does not say which
        {
            return null;
        }
    }
}
