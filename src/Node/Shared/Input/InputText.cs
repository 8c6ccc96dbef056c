using Hhs.Files;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Node;

/// <summary>A strict reader for text from files, pipes and arguments, which accepts the encodings that Windows, macOS and spreadsheets write.</summary>
/// <remarks>
/// It accepts UTF-8 with or without a byte order mark, and UTF-16 with one. Lines may end with LF, CR LF or CR.
/// Any other input is refused with a specific error, because garbled text can never be removed from an object's log.
/// </remarks>
/// <param name="open">Opens the stream. It is called on the first read.</param>
/// <param name="sourceName">The name of the input in error messages.</param>
internal sealed class InputText(Func<Stream> open, string sourceName) : StrictReader(open, Utf8, BlockBytes)
{
    /// <summary>Makes <c>Console.In</c> use this reader if standard input is redirected. Input from a terminal is already decoded.</summary>
    public static void InstallOnConsole()
    {
        if (Console.IsInputRedirected) Console.SetIn(new InputText(OpenStandardInput, StandardInput));
    }

    // Opens standard input. If it is redirected from a file, the whole file's encoding is validated first, so that a command never stores
    // part of a badly encoded file. A pipe is not validated in advance, because commands store its lines as they arrive.
    private static Stream OpenStandardInput()
    {
        var opened = InheritedFiles.OpenInput();
        if (!OperatingSystem.IsWindows())
        {
            using var input = new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0);
            if (input.CanSeek && input.Length > input.Position)
            {
                using var validator = new InputText(() => input, StandardInput);
                while (validator.ReadLine() is not null) { }
            }
        }
        return opened;
    }

    /// <summary>Returns the text of a file, with all line endings converted to LF.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file is denied.</exception>
    public static string ReadFile(string path)
    {
        if (Directory.Exists(path)) throw new IOException($"{path} is a folder");
        using var file = new InputText(() => File.OpenRead(path), path);
        return file.ReadToEnd();
    }

    /// <summary>
    /// Removes byte order marks and carriage returns from arguments. <c>$(cat FILE)</c> leaves them in if the file was written on another system.
    /// </summary>
    public static string[] NormalizeArguments(string[] arguments) =>
        [.. arguments.Select(argument => NormalizeLineEndings(argument.TrimStart(ByteOrderMark).TrimEnd('\r')))];

    /// <summary>
    /// Throws if an argument of this process is not valid UTF-8.
    /// All invalid bytes decode to the same replacement character, so two different names could otherwise become equal.
    /// </summary>
    public static void RequireUtf8(string[] arguments)
    {
        // The runtime replaces invalid bytes with U+FFFD. The user may also have typed that character, so check the raw command line.
        if (arguments.Any(argument => argument.Contains('\ufffd')) && File.Exists(CommandLineFile) && !IsUtf8(CommandLineFile))
            throw CommandException.BadInput("an argument is not UTF-8: set the terminal, or the script's file, to UTF-8");
    }

    private static bool IsUtf8(string path) => System.Text.Unicode.Utf8.IsValid(File.ReadAllBytes(path));

    // Trim a byte order mark from every line, because each of several concatenated files can begin with one.
    public override string? ReadLine() => base.ReadLine()?.TrimStart(ByteOrderMark);

    public override string ReadToEnd() => NormalizeLineEndings(base.ReadToEnd());

    protected override int ReadBytes(Span<byte> buffer, int countMin)
    {
        try
        {
            return base.ReadBytes(buffer, countMin);
        }
        catch (Exception failure) when (sourceName == StandardInput && failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.BadInput($"{sourceName} cannot be read: {failure.Message}");
        }
    }

    // The message shows none of the text, which may be a passphrase.
    protected override Exception Error(string cause, ReadOnlySpan<byte> invalidUtf8)
    {
        string conversion = invalidUtf8.IsEmpty ? "" : ". If it is Latin-1 or Windows-1252, convert it with 'iconv -f WINDOWS-1252 -t UTF-8'";
        return CommandException.BadInput($"{sourceName}: {cause}. Save it as UTF-8{conversion}");
    }

    private static string NormalizeLineEndings(string text) =>
        text.Contains('\r') ? text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n') : text;

    private const string StandardInput = "standard input";
    private const char ByteOrderMark = '\ufeff';
    private const string CommandLineFile = "/proc/self/cmdline";
    // A block is large, so that an input of a few pages is decoded in one step.
    // An encoding error is then found before the command has stored any of the input.
    private const int BlockBytes = 64 * 1024;
}
