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
    private readonly Lazy<StreamReader> _reader;
    private readonly string _sourceName;
    private LineCountingStream? _bytes;

    /// <summary>Creates a reader that decodes a stream as text.</summary>
    /// <param name="open">Opens the stream. It is called on the first read.</param>
    /// <param name="sourceName">The name of the input in error messages.</param>
    public InputText(Func<Stream> open, string sourceName) =>
        (_reader, _sourceName) = (new(() => new(_bytes = new(open()), StrictUtf8, detectEncodingFromByteOrderMarks: true, BufferBytes)), sourceName);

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
        if (arguments.Any(argument => argument.Contains('\ufffd')) && File.Exists(CommandLineFile) && !Utf8.IsValid(File.ReadAllBytes(CommandLineFile)))
            throw CommandException.BadInput("an argument is not UTF-8: set the terminal, or the script's file, to UTF-8");
    }

    public override int Peek() => Read(_reader.Value.Peek);

    public override int Read() => Read(_reader.Value.Read);

    // Trim a byte order mark from every line, because each of several concatenated files can begin with one.
    public override string? ReadLine() => ReadText(_reader.Value.ReadLine)?.TrimStart(ByteOrderMark);

    public override string ReadToEnd() => NormalizeLineEndings(ReadText(_reader.Value.ReadToEnd)!);

    protected override void Dispose(bool disposing)
    {
        if (disposing && _reader.IsValueCreated) _reader.Value.Dispose();
        base.Dispose(disposing);
    }

    private string? ReadText(Func<string?> read)
    {
        string? text = Decode(read);
        return text is null || !text.Contains('\0') ? text : throw BinaryInputError();
    }

    private int Read(Func<int> read) => Decode(read) is not 0 and var unit ? unit : throw BinaryInputError();

    private T Decode<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (_sourceName == StandardInput && failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.BadInput($"{_sourceName} cannot be read: {failure.Message}");
        }
        catch (DecoderFallbackException invalid)
        {
            throw CommandException.BadInput(
                $"{_sourceName} is not UTF-8: it has the byte 0x{invalid.BytesUnknown![0]:X2} in line {_bytes!.LineAt(invalid.Index)}, "
                + "as Latin-1 and Windows-1252 do. "
                + "Save it as UTF-8, or convert it with 'iconv -f WINDOWS-1252 -t UTF-8'");
        }
    }

    private CommandException BinaryInputError() =>
        CommandException.BadInput($"{_sourceName} has NUL characters: it is UTF-16 without a byte order mark, or no text. Save it as UTF-8");

    private static string NormalizeLineEndings(string text) =>
        text.Contains('\r') ? text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n') : text;

    // The first argument must be true. Otherwise, when the input begins with a byte order mark, StreamReader replaces this encoding with
    // one that accepts invalid bytes.
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private const string StandardInput = "standard input";
    private const char ByteOrderMark = '\ufeff';
    private const string CommandLineFile = "/proc/self/cmdline";
    // The buffer is large, so that an input of a few pages is decoded in one step.
    // An encoding error is then found before the command has stored any of the input.
    private const int BufferBytes = 64 * 1024;
}
