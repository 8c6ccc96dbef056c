using System.Globalization;
using Hhs.Actors.Settings;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Node.Commands;

/// <summary>Passphrase of the identity: out of an open file, from the environment, or typed. Not an argument, which others on the machine see.</summary>
/// <param name="descriptor">The file, if one is named.</param>
internal sealed class PassphraseInput(int? descriptor)
{
    /// <summary>The passphrase, asked for in a terminal if nobody has given it.</summary>
    public string Read(HhsSettings settings)
    {
        string file = IdentityFile.PathOf(settings)!;
        if (Given() is { } given) return given;
        if (Console.IsInputRedirected) throw CommandException.BadInput($"{file} has a passphrase: set {Variable}, or give --passphrase-fd 3 3<FILE");
        return Ask($"Passphrase of {file}:");
    }

    /// <summary>What the command was given; null if nothing.</summary>
    public string? Given()
    {
        if (descriptor is { } file) return ReadLine(file);
        return Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } variable ? variable : null;
    }

    /// <summary>Asks for a line: in a terminal without showing it.</summary>
    public static string Ask(string question)
    {
        if (Console.IsInputRedirected) return Console.In.ReadLine() ?? throw CommandException.BadInput($"standard input ends before this line: {question}");
        Console.Error.Write($"{question} ");
        try
        {
            return HiddenLine.Read(keepsTabs: false) ?? throw new OperationCanceledException();
        }
        finally
        {
            Console.Error.WriteLine();
        }
    }

    private static string ReadLine(int descriptor)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"--passphrase-fd {descriptor}");
        // One that was not handed to this process is the runtime's own, and may never have a line.
        if (OperatingSystem.IsWindows() || !HandedFiles.Have(descriptor))
            throw CommandException.BadInput($"{name} names no file that is open here: open it by 3<FILE, where the shell can, or set {Variable}");
        try
        {
            using var text = new InputText(() => new FileStream(new SafeFileHandle(descriptor, ownsHandle: false), FileAccess.Read, bufferSize: 0), name);
            return text.ReadLine() ?? throw CommandException.BadInput($"{name} has no line");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw CommandException.BadInput($"{name} cannot be read: {failure.Message}");
        }
    }

    private const string Variable = "HHS_PASSPHRASE";
}
