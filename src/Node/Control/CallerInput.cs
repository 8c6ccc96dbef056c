namespace Hhs.Node.Control;

/// <summary>Standard input on its way to the node that carries out a command. Nothing is read before the command asks for it.</summary>
/// <param name="from">The input.</param>
/// <param name="to">The node.</param>
internal sealed class CallerInput(CallerInput.Source from, ControlOutput to)
{
    private bool _isFlowing;

    /// <summary>An input, and whether somebody types it into this process's terminal.</summary>
    internal sealed record Source(TextReader Lines, bool IsTerminal);

    /// <summary>The command waits for a line. A terminal gives one, since the next can be secret; a pipe gives all that it has.</summary>
    /// <exception cref="OperationCanceledException">Ctrl-C was typed in the place of a secret.</exception>
    public void Answer(bool isSecret)
    {
        if (!from.IsTerminal) Flow();
        else if (isSecret) TrySend(() => HiddenLine.Read(keepsTabs: true));
        else _ = Task.Run(() => TrySend(from.Lines.ReadLine));   // reading a terminal cannot be cancelled: this ends with the process
    }

    /// <summary>A node of an older release never asks: it gets the input for those of its commands that read.</summary>
    public void ToOlderRelease(string[] arguments)
    {
        if (arguments.Any(argument => argument is "--stdin" or "--words" or "device")) Flow();
    }

    private void Flow()
    {
        if (_isFlowing) return;
        _isFlowing = true;
        _ = Task.Run(() =>
        {
            while (TrySend(from.Lines.ReadLine)) { }
        });
    }

    // False if nothing more is to be sent.
    private bool TrySend(Func<string?> read)
    {
        try
        {
            var next = NextOf(read);
            to.Say(next);
            return next is ControlMessage.Input;
        }
        catch (Exception end) when (end is IOException or ObjectDisposedException)
        {
            return false;   // the command has ended without reading all of it
        }
    }

    private static ControlMessage NextOf(Func<string?> read)
    {
        try
        {
            return read() is { } line ? new ControlMessage.Input(line) : new ControlMessage.End();
        }
        catch (Exception unreadable) when (unreadable is CommandException or IOException or UnauthorizedAccessException)
        {
            return new ControlMessage.Unreadable(unreadable.Message);
        }
    }
}
