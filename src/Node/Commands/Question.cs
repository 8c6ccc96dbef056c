namespace Hhs.Node.Commands;

/// <summary>A question that a person answers with yes or no.</summary>
internal static class Question
{
    /// <summary>Asks on standard error. Anything but yes is no, also the end of the input.</summary>
    public static bool IsYes(string question)
    {
        Console.Error.WriteLine($"{question} [y/N]");
        return CommandIo.Input.ReadLine()?.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
