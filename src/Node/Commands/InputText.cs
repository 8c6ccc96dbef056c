using System.Text;
using System.Text.Unicode;
using Microsoft.Win32.SafeHandles;

namespace Hhs.Node.Commands;

/// <summary>Text that people supply in files, pipes and arguments, as Windows, Macs and spreadsheets write it.</summary>
/// <remarks>
/// UTF-8 with or without a byte order mark, and UTF-16 with one; lines end by LF, CR LF or CR. Anything else is refused by name: what has been written
/// never comes out of a log again.
/// </remarks>
internal sealed class InputText : TextReader
{
    private readonly Lazy<StreamReader> _text;
    private readonly string _what;
    private CountedLines? _bytes;

    /// <summary>Reads bytes as text.</summary>
    /// <param name="open">Opens them, once somebody reads.</param>
    /// <param name="what">What they are called in a message.</param>
    public InputText(Func<Stream> open, string what) =>
        (_text, _what) = (new(() => new(_bytes = new(open()), Strict, detectEncodingFromByteOrderMarks: true, BufferBytes)), what);

    /// <summary>From now on the console's input is read so; a terminal's is text already.</summary>
    public static void ReadConsole()
    {
        if (Console.IsInputRedirected) Console.SetIn(new InputText(OpenStandardInput, StandardInput));
    }

    // Elements are written while the rest is read, so a pipe is taken as it comes.
    // A file is checked to its end first: nothing of a bad one is written.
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

    /// <summary>The text of a file, its lines ended by LF.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">It may not be read.</exception>
    public static string ReadFile(string path)
    {
        if (Directory.Exists(path)) throw new IOException($"{path} is a folder");
        using var file = new InputText(() => File.OpenRead(path), path);
        return file.ReadToEnd();
    }

    /// <summary>Arguments without what <c>$(cat FILE)</c> leaves of a file from elsewhere.</summary>
    public static string[] Plain(string[] arguments) => [.. arguments.Select(argument => Lines(argument.TrimStart(Mark).TrimEnd('\r')))];

    /// <summary>Refuses arguments of this process that are not UTF-8: two names would become one.</summary>
    public static void RequireReadable(string[] arguments)
    {
        // The runtime has put U+FFFD for what it could not read; but that can also be what was typed.
        if (arguments.Any(argument => argument.Contains('\ufffd')) && File.Exists(CommandLineFile) && !Utf8.IsValid(File.ReadAllBytes(CommandLineFile)))
            throw CommandException.BadInput("an argument is not UTF-8: set the terminal, or the script's file, to UTF-8");
    }

    public override int Peek() => Read(_text.Value.Peek);

    public override int Read() => Read(_text.Value.Read);

    // Files that were joined have a mark each.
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

    // With its mark: the reader would go on with a lenient encoding where it finds one that was not announced.
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    private const string StandardInput = "standard input";
    private const char Mark = '\ufeff';
    private const string CommandLineFile = "/proc/self/cmdline";
    private const int BufferBytes = 64 * 1024;   // a list of some pages is looked at as a whole before anything of it is written
}
