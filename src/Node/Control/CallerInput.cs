namespace Hhs.Node;

/// <summary>Forwards the caller's standard input to the node that executes a command. Nothing is read before the command requests input.</summary>
/// <param name="from">The caller's input.</param>
/// <param name="to">The connection to the node.</param>
internal sealed class CallerInput(CallerInput.Source from, ControlOutput to)
{
    private bool _isForwarding;

    /// <summary>The input to forward, and whether a user types it into this process's terminal.</summary>
    internal sealed record Source(TextReader Lines, bool IsTerminal);

    /// <summary>
    /// Handles the node's request for a line of standard input. Piped input is forwarded completely.
    /// From a terminal only one line is read, because the next request may be for a secret, which must be read without echo.
    /// </summary>
    /// <exception cref="OperationCanceledException">The user pressed Ctrl-C while typing a secret.</exception>
    public void SupplyLine(bool isSecret)
    {
        if (!from.IsTerminal) ForwardAll();
        else if (isSecret) TrySend(() => HiddenInput.Read(keepsTabs: true));
        // A read from a terminal cannot be cancelled, so this task may run until the process ends.
        else _ = Task.Run(() => TrySend(from.Lines.ReadLine));
    }

    private void ForwardAll()
    {
        if (_isForwarding) return;
        _isForwarding = true;
        _ = Task.Run(() =>
        {
            while (TrySend(from.Lines.ReadLine)) { }
        });
    }

    // Reads one line and sends it. Returns false if the input or the connection has ended.
    private bool TrySend(Func<string?> read)
    {
        try
        {
            var next = ReadMessage(read);
            to.Send(next);
            return next is ControlMessage.Input;
        }
        catch (Exception end) when (end is IOException or ObjectDisposedException)
        {
            return false;   // The command has ended without reading all of its input.
        }
    }

    private static ControlMessage ReadMessage(Func<string?> read)
    {
        try
        {
            return read() is { } line ? new ControlMessage.Input(line) : new ControlMessage.End();
        }
        catch (Exception error) when (error is CommandException or IOException or UnauthorizedAccessException)
        {
            return new ControlMessage.Unreadable(error.Message);
        }
    }
}
