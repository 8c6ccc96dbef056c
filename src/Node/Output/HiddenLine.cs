using System.Text;

namespace Hhs.Node.Output;

/// <summary>A line that is typed into this process's terminal without being shown.</summary>
internal static class HiddenLine
{
    /// <summary>Reads it; null for Ctrl-D on an empty line.</summary>
    /// <param name="keepsTabs">Whether a tab counts, as between words. Other control characters never do.</param>
    /// <exception cref="OperationCanceledException">Ctrl-C was typed.</exception>
    public static string? Read(bool keepsTabs)
    {
        bool ends = Console.TreatControlCAsInput;
        Console.TreatControlCAsInput = true;   // as a signal it would end nothing before the next key
        try
        {
            return Type(keepsTabs);
        }
        finally
        {
            Console.TreatControlCAsInput = ends;
        }
    }

    private static string? Type(bool keepsTabs)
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
