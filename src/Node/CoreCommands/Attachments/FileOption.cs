using System.CommandLine.Parsing;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Files;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// The option <c>--file</c> of <c>hhs set</c>, <c>add</c> and <c>insert</c>. It stores files as attachments, and writes their references as the values.
/// </summary>
internal sealed class FileOption
{
    // One --file accepts several values, because the shell expands "--file *.jpg" to several names.
    // Otherwise the second name would be parsed as a separate argument, and stored as text.
    private readonly Option<string[]> _files = new("--file")
    {
        HelpName = "FILE", AllowMultipleArgumentsPerToken = true, Arity = ArgumentArity.OneOrMore, CustomParser = Parse,
    };

    private readonly Option<bool> _keepsMetadata = new("--keep-metadata")
    {
        Description = "With --file: store a photo unchanged. By default it loses its metadata, such as its location",
    };

    public FileOption(string description) => _files.Description = $"{description}. Write this option after the arguments";

    public void AddTo(Command command)
    {
        command.Options.Add(_files);
        command.Options.Add(_keepsMetadata);
        CallerContext.AddTo(command);
    }

    /// <summary>Returns the number of files on the command line.</summary>
    public int CountIn(ParseResult parsed) => parsed.GetValue(_files)?.Length ?? 0;

    /// <summary>Checks that each path is a regular file, and adds the caller's working folder to the arguments for a running node.</summary>
    /// <param name="parsed">The parsed command line.</param>
    /// <param name="arguments">The command's arguments.</param>
    /// <param name="excluded">The names of the options that cannot be combined with <c>--file</c>.</param>
    public PreparedArguments Prepare(ParseResult parsed, string[] arguments, params string[] excluded)
    {
        if (CountIn(parsed) == 0) return new(arguments);
        if (excluded.FirstOrDefault(name => parsed.GetResult(name) is OptionResult { Implicit: false }) is { } other)
            throw CommandException.BadInput($"{_files.Name} and {other} exclude each other");
        foreach (string name in parsed.GetValue(_files)!)
        {
            string path = CallerContext.PathOf(parsed, name);
            // Refuse pipes and devices. The command may be forwarded to a running node, where /dev/stdin would mean the node's input and not the caller's.
            if (name == "-" || AtomicFile.IsDevice(path)) throw CommandException.BadInput($"{name} is a pipe or a device: save it as a file first");
            if (Directory.Exists(path)) throw CommandException.BadInput($"{path} is a folder: name files in it");
            if (!File.Exists(path)) throw CommandException.NotFound($"there is no file {path}");
        }
        return CallerContext.Add(arguments);
    }

    /// <summary>
    /// Stores the files as attachments, and passes their references to <paramref name="write"/>. If the write is refused, the attachments are deleted again.
    /// </summary>
    public async Task<T> WriteAsync<T>(ParseResult parsed, StoredObjects store, ObjectHandle handle, Func<Literal[], Task<T>> write, CancellationToken cancel)
    {
        var added = new List<Attachment>();
        bool isWriting = false;
        try
        {
            foreach (string name in parsed.GetValue(_files) ?? []) added.Add(await AddAsync(parsed, store, CallerContext.PathOf(parsed, name), cancel));
            isWriting = true;
            return await write([.. added.Select(file => file.ToLiteral())]);
        }
        // Delete the new attachments only if the write that refers to them has certainly not happened.
        // After any other error, that write may have been stored and would need them.
        catch (Exception failure) when (added.Count > 0 && (!isWriting || Failure.Of(failure).Code is ExitCode.Refused or ExitCode.BadInput))
        {
            var referenced = isWriting ? await store.AttachmentManager.ListAsync(handle.Root, CancellationToken.None) : [];
            var unreferenced = added.Where(file => file.Size > 0).Select(file => file.Id).Except(referenced.Select(stored => stored.Attachment.Id));
            foreach (var id in unreferenced) await store.AttachmentManager.AbortAddAsync(id);
            throw;
        }
    }

    private async Task<Attachment> AddAsync(ParseResult parsed, StoredObjects store, string path, CancellationToken cancel)
    {
        using var bar = new TransferBar(parsed);
        var progress = bar.Of(Path.GetFileName(path), new FileInfo(path).Length);
        if (parsed.GetValue(_keepsMetadata)) return await store.Attachments.AddWithMetadataAsync(path, progress: progress, cancel: cancel);
        return await store.Attachments.AddAsync(path, progress: progress, cancel: cancel);
    }

    private static string[] Parse(ArgumentResult result)
    {
        string[] paths = [.. result.Tokens.Select(token => HomeFolder.Resolve(token.Value) ?? token.Value)];
        if (paths.Contains("")) result.AddError("--file must be a path, and is empty.");
        return paths;
    }
}
