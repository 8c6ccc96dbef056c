using System.Text;
using System.Text.Unicode;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Node.Commands;

/// <summary>A strict reader for text from files, pipes and arguments, which accepts the encodings that Windows, macOS and spreadsheets write.</summary>
/// <remarks>
/// It accepts UTF-8 with or without a byte order mark, and UTF-16 with one. Lines may end with LF, CR LF or CR.
/// Any other input is refused with a specific error, because garbled text can never be removed from an object's log.
/// </remarks>
internal sealed class InputText : TextReader
{
    private readonly Lazy<StreamReader> _text;
    private readonly string _what;
    private CountedLines? _bytes;

    /// <summary>Creates a reader that decodes a stream as text.</summary>
    /// <param name="open">Opens the stream. It is called on the first read.</param>
    /// <param name="what">The name of the input in error messages.</param>
    public InputText(Func<Stream> open, string what) =>
        (_text, _what) = (new(() => new(_bytes = new(open()), Strict, detectEncodingFromByteOrderMarks: true, BufferBytes)), what);

    /// <summary>Makes <c>Console.In</c> use this reader if standard input is redirected. Input from a terminal is already decoded.</summary>
    public static void ReadConsole()
    {
        if (Console.IsInputRedirected) Console.SetIn(new InputText(OpenStandardInput, StandardInput));
    }

    // A pipe is streamed, because elements are written while the rest is still being read.
    // A redirected file is validated to its end first, so that no part of a badly encoded file is written.
    private static Stream OpenStandardInput()
    {
        var opened = HandedFiles.OpenInput();
        if (!OperatingSystem.IsWindows())
        {
            using var input = new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0);
            if (input.CanSeek && input.Length > input.Position)
            {
                using var whole = new InputText(() => input, StandardInput);
                while (whole.ReadLine() is not null) { }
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
    public static string[] Plain(string[] arguments) => [.. arguments.Select(argument => Lines(argument.TrimStart(Mark).TrimEnd('\r')))];

    /// <summary>Throws if an argument of this process is not valid UTF-8, because two different names could then decode to the same text.</summary>
    public static void RequireReadable(string[] arguments)
    {
        // The runtime replaces invalid bytes with U+FFFD. The user may also have typed that character, so check the raw command line.
        if (arguments.Any(argument => argument.Contains('\ufffd')) && File.Exists(CommandLineFile) && !Utf8.IsValid(File.ReadAllBytes(CommandLineFile)))
            throw CommandException.BadInput("an argument is not UTF-8: set the terminal, or the script's file, to UTF-8");
    }

    public override int Peek() => Read(_text.Value.Peek);

    public override int Read() => Read(_text.Value.Read);

    // Trim a byte order mark from every line, because each of several concatenated files can begin with one.
    public override string? ReadLine() => Text(_text.Value.ReadLine)?.TrimStart(Mark);

    public override string ReadToEnd() => Lines(Text(_text.Value.ReadToEnd)!);

    protected override void Dispose(bool disposing)
    {
        if (disposing && _text.IsValueCreated) _text.Value.Dispose();
        base.Dispose(disposing);
    }

    private string? Text(Func<string?> read)
    {
        string? text = Decoded(read);
        return text is null || !text.Contains('\0') ? text : throw Binary();
    }

    private int Read(Func<int> read) => Decoded(read) is not 0 and var unit ? unit : throw Binary();

    private T Decoded<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (_what == StandardInput && failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.BadInput($"{_what} cannot be read: {failure.Message}");
        }
        catch (DecoderFallbackException odd)
        {
            throw CommandException.BadInput(
                $"{_what} is not UTF-8: it has the byte 0x{odd.BytesUnknown![0]:X2} in line {_bytes!.LineAt(odd.Index)}, as Latin-1 and Windows-1252 do. "
                + "Save it as UTF-8, or convert it with 'iconv -f WINDOWS-1252 -t UTF-8'");
        }
    }

    private CommandException Binary() =>
        CommandException.BadInput($"{_what} has NUL characters: it is UTF-16 without a byte order mark, or no text. Save it as UTF-8");

    private static string Lines(string text) => text.Contains('\r') ? text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n') : text;

    // The encoding must declare a byte order mark. Otherwise StreamReader switches to a lenient encoding when it finds that mark in the input.
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private const string StandardInput = "standard input";
    private const char Mark = '\ufeff';
    private const string CommandLineFile = "/proc/self/cmdline";
    // The buffer is large so that an input of a few pages is decoded completely before any of it is written.
    private const int BufferBytes = 64 * 1024;
}
