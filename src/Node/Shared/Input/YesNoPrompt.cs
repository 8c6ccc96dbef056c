namespace Hhs.Node;

/// <summary>Asks the user a yes-or-no question.</summary>
internal static class YesNoPrompt
{
    /// <summary>Prints a question on standard error, and returns true for "y" or "yes". Any other answer, or the end of the input, means no.</summary>
    public static bool Confirm(string question)
    {
        Console.Error.WriteLine($"{question} [y/N]");
        return CommandIo.Input.ReadLine()?.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
