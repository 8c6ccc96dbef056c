using System.Text;

namespace Hhs.Node;

/// <summary>Writes messages to the control socket. It is thread-safe, so concurrent messages are never interleaved.</summary>
internal sealed class ControlOutput(Stream stream)
{
    private readonly Lock _lock = new();

    public void Send(ControlMessage message)
    {
        byte[] line = Encoding.UTF8.GetBytes(message.ToLine() + "\n");
        lock (_lock) stream.Write(line);
    }

    /// <summary>Returns a writer that sends each written text as a message.</summary>
    public TextWriter CreateWriter(Func<string, ControlMessage> message) => new Writer(this, message);

    private sealed class Writer(ControlOutput output, Func<string, ControlMessage> message) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(string? value)
        {
            if (!string.IsNullOrEmpty(value)) output.Send(message(value));
        }

        public override void WriteLine(string? value) => Write(value + Environment.NewLine);
    }
}
