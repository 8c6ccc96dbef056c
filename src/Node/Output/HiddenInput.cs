using System.Text;

namespace Hhs.Node;

/// <summary>Reads a line from this process's terminal without echoing it, such as a passphrase.</summary>
internal static class HiddenInput
{
    /// <summary>Reads a line without echo. Returns null if the user presses Ctrl-D on an empty line.</summary>
    /// <param name="keepsTabs">Whether to keep tabs, which can separate words. Other control characters are always dropped.</param>
    /// <exception cref="OperationCanceledException">The user pressed Ctrl-C.</exception>
    public static string? Read(bool keepsTabs)
    {
        bool previous = Console.TreatControlCAsInput;
        Console.TreatControlCAsInput = true;   // Read Ctrl-C as a key. As a signal, it would not end ReadKey until the next key press.
        try
        {
            return ReadKeys(keepsTabs);
        }
        finally
        {
            Console.TreatControlCAsInput = previous;
        }
    }

    private static string? ReadKeys(bool keepsTabs)
    {
        var typed = new StringBuilder();
        while (true)
        {
            var key = Console.ReadKey(intercept: true);
            if (key.KeyChar is '\r' or '\n') return typed.ToString();
            if (key is { Key: ConsoleKey.C, Modifiers: ConsoleModifiers.Control }) throw new OperationCanceledException();
            if (key is { Key: ConsoleKey.D, Modifiers: ConsoleModifiers.Control } && typed.Length == 0) return null;
            if (key.Key == ConsoleKey.Backspace) typed.Length -= typed.Length > 1 && char.IsLowSurrogate(typed[^1]) ? 2 : Math.Min(1, typed.Length);
            else if (!char.IsControl(key.KeyChar) || (keepsTabs && key.KeyChar == '\t')) typed.Append(key.KeyChar);
        }
    }
}
