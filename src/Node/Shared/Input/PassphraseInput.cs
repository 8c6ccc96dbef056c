using System.Globalization;
using Hhs.Actors;
using Hhs.Actors.Settings;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Node;

/// <summary>Reads the identity's passphrase from a file descriptor, the environment or a prompt.</summary>
/// <remarks>The passphrase is never an argument, because other users of the machine can see arguments.</remarks>
/// <param name="descriptor">The value of <c>--passphrase-fd</c>, or null if that option was not given.</param>
internal sealed class PassphraseInput(int? descriptor)
{
    /// <summary>Returns the passphrase. If none was supplied, prompts for it in a terminal, or throws if standard input is redirected.</summary>
    public string Read(HhsSettings settings)
    {
        string file = IdentityFile.PathOf(settings)!;
        if (ReadSupplied() is { } supplied) return supplied;
        if (Console.IsInputRedirected) throw CommandException.BadInput($"{file} has a passphrase: set {EnvironmentVariable}, or give --passphrase-fd 3 3<FILE");
        return Prompt($"Passphrase of {file}:");
    }

    /// <summary>Returns the passphrase from <c>--passphrase-fd</c> or <c>HHS_PASSPHRASE</c>, or null if neither is set.</summary>
    public string? ReadSupplied()
    {
        if (descriptor is { } file) return ReadLine(file);
        return Environment.GetEnvironmentVariable(EnvironmentVariable) is { Length: > 0 } variable ? variable : null;
    }

    /// <summary>Reads one line of input. In a terminal, prints the question first and hides the typed characters.</summary>
    public static string Prompt(string question)
    {
        if (Console.IsInputRedirected) return Console.In.ReadLine() ?? throw CommandException.BadInput($"standard input has no answer for: {question}");
        Console.Error.Write($"{question} ");
        try
        {
            return HiddenInput.Read(keepsTabs: false) ?? throw new OperationCanceledException();
        }
        finally
        {
            Console.Error.WriteLine();
        }
    }

    private static string ReadLine(int descriptor)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"--passphrase-fd {descriptor}");
        // Refuse a descriptor that the parent process did not pass in.
        // If it is open at all, it is one of the .NET runtime's own files, and reading it could block forever.
        if (OperatingSystem.IsWindows() || !InheritedFiles.IsInherited(descriptor))
            throw CommandException.BadInput($"{name} is not an open file descriptor: open it with 3<FILE if your shell can, or set {EnvironmentVariable}");
        try
        {
            using var text = new InputText(() => new FileStream(new SafeFileHandle(descriptor, ownsHandle: false), FileAccess.Read, bufferSize: 0), name);
            return text.ReadLine() ?? throw CommandException.BadInput($"{name} is empty");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw CommandException.BadInput($"{name} cannot be read: {failure.Message}");
        }
    }

    private const string EnvironmentVariable = "HHS_PASSPHRASE";
}
