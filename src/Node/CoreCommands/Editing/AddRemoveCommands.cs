using System.Text.Json.Nodes;
using System.Threading.Channels;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;

namespace Hhs.Node;

/// <c>hhs add</c> and <c>hhs remove</c>: write or remove elements of a set, records of a log, or fields of a record.
internal static class AddRemoveCommands
{
    public static Command Add() => Make(
        "add", "Add elements to a set or growset, records to a log, or nested objects to a record", "added",
        AddOperationFor, new("Attach these files as elements"));

    public static Command Remove() => Make("remove", "Remove elements from a set, or fields or rows from a record", "removed", RemoveOperationFor, files: null);

    private static Func<Literal, IObjectCommand> AddOperationFor(ObjectHandle handle, Target target) => handle.TypeId switch
    {
        LogType.Id => element => new LogMessages.Append(element),
        RecordType.Id => element => Nested(element, target),
        SetType.Id or NativeSetType.Id when target.Nested => NestedSet,
        SetType.Id or NativeSetType.Id => element => new SetMessages.Add(element, target.Barrier),
        _ when TypeNames.Types.Describe(handle.TypeId)?.Operation("add") is { Takes: "VALUE" } => element => new ObjectMessages.Do("add", element),
        _ => throw TypeNames.WrongTypeError(handle, "add", "set, growset, log or record"),
    };

    private static Func<Literal, IObjectCommand> RemoveOperationFor(ObjectHandle handle, Target target) => handle.TypeId switch
    {
        RecordType.Id => element => target.Fields!.Remove(FieldName(element)),
        SetType.Id or NativeSetType.Id when target.Nested => element => new SetMessages.Remove(NestedId(element), target.Barrier),
        SetType.Id or NativeSetType.Id => element => SetMessages.RemoveAny(element, target.Barrier),
        _ => throw TypeNames.WrongTypeError(handle, "remove", "set or record"),
    };

    private static string FieldName(Literal element) =>
        element is Literal.String field ? field.Value : throw CommandException.BadInput("a field's name must be a text");

    private static ContentHash NestedId(Literal element) =>
        element is Literal.String text && ContentHash.TryParse(text.Value, out var id) ? id : throw ObjectNames.BadIdError(element.ToString());

    // Returns the operation that adds a new, empty set to a set of sets. `element` is used as the new set's seed.
    // The hash of the resulting entry becomes the new set's id.
    private static SetMessages.Add NestedSet(Literal element)
    {
        string seed = element is Literal.String text ? text.Value : element.ToString();
        return new(SetPayloads.Create(new SetOptions { Seed = seed }));
    }

    // Parses FIELD=TYPE, and returns the operation that creates a nested object of that type in that field.
    // The field name also serves as the object's seed. It can contain '=', so the text is split at the last '='.
    private static RecordMessages.Add Nested(Literal element, Target target)
    {
        if (element is not Literal.String { Value: var text } || text.LastIndexOf('=') is not (> 0 and var at))
            throw CommandException.BadInput($"'{Values.Excerpt(element)}' is not FIELD=TYPE: "
                + "'hhs add' makes a nested object in a field of a record, 'hhs set' writes a value");
        var (field, kind) = (text[..at], text[(at + 1)..]);
        if (target.Fields!.HoldsObject(field))
            Failure.Warn(Console.Error, target.IsJson, $"'{Report.Visible(field)}' held another object: an empty one takes its place");
        if (TypeNames.Nested(kind, field) is { } create) return new(field, create);
        throw CommandException.BadInput(
            $"'{Values.Excerpt(text)}': no object of type '{Values.Excerpt(kind)}' can be in a field; types are {TypeNames.NestableNames}");
    }

    // Builds the add or remove command. Many writes are in flight at once, and each is printed when it is durable.
    private static Command Make(
        string name, string description, string verb, Func<ObjectHandle, Target, Func<Literal, IObjectCommand>> operations, FileOption? files)
    {
        var elements = new ElementArguments();
        var attached = new Option<string[]>("--attachment") { Description = "A file in a set, by its name or id; repeat for more", HelpName = "NAME" };
        var command = new PreparedCommand(name, description, (parsed, arguments, _) =>
        {
            string[] named = parsed.GetValue(elements.Stdin) ? ResumableWrites.WithImportName(parsed, arguments) : arguments;
            return Task.FromResult(files?.Prepare(parsed, named, elements.Stdin.Name, "--import") ?? new(named));
        });
        elements.AddTo(command);
        ResumableWrites.AddTo(command);
        if (files is null) command.Options.Add(attached);
        else files.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            bool isLog = false;
            string[] removed = parsed.GetValue(attached) ?? [];
            bool hasFiles = removed.Length > 0 || files?.CountIn(parsed) > 0;
            var all = elements.Read(parsed, keepsEmptyLines: () => isLog, allowsEmpty: hasFiles);
            bool isSerial = all is Literal[] { Length: 1 } && !hasFiles;
            await using var store = await context.OpenStoredAsync(isLong: parsed.GetValue(elements.Stdin), isSerial);
            string? child = parsed.GetValue(elements.Child);
            var handle = await ObjectCommand.OpenAsync(store, parsed.GetValue(elements.Object)!, child);
            isLog = handle.TypeId == LogType.Id;
            bool nested = child is null && ObjectNames.ReadCreatePayload(store.Journal, handle.Id).Has("contentType");
            var fields = handle.TypeId == RecordType.Id ? await NamedFields.OfAsync(handle) : null;
            if (hasFiles && (nested || fields is not null))
                throw CommandException.BadInput("files are elements of a set or log. For a field of a record, write hhs set RECORD FIELD --file FILE");
            var operation = operations(handle, new(nested, parsed.GetValue(elements.Barrier), fields, context.Report.Json));
            var writes = await ResumableWrites.OpenAsync(parsed, store, handle, cancel);
            return await EndedAccess.WriteAsync(store, handle, async () => files is null
                ? await RunAsync(await ReferencesAsync(handle, removed))
                : await files.WriteAsync(parsed, store, handle, RunAsync, cancel));

            async Task<int> RunAsync(Literal[] references)
            {
                await new WriteBatch(context.Report, verb, writes, operation).RunAsync(hasFiles ? references.Concat(all) : all, cancel);
                return ExitCode.Ok;
            }
        });
        return command;
    }

    // Returns the set's elements that refer to the attachments with the given names or ids.
    // The lookup is needed because users cannot type such an element: the text output shows only the file's name and size.
    private static async Task<Literal[]> ReferencesAsync(ObjectHandle set, string[] names)
    {
        if (names.Length == 0) return [];
        var contents = await set.AskAsync<SetContents>(new SetMessages.Contents());
        Attachment[] files = [.. contents.Elements.Select(each => Attachment.TryRead(each.Element, out var file) ? file : null).OfType<Attachment>()];
        return [.. names.Select(name => AttachmentNames.Find(files, name).ToLiteral())];
    }

    // Describes the object that receives the elements, and the options for writing them.
    private sealed record Target(bool Nested, bool Barrier, NamedFields? Fields, bool IsJson);

    // A write that has started but may not be stored yet.
    // It is a class and not a struct, because .NET ships precompiled channel code for reference types, which saves JIT time.
    private sealed record PendingWrite(Literal Element, Task<ContentHash> Done);

    // Writes all elements of one command. After Ctrl-C or a failed write, it waits for the writes in flight, so that it can report which elements are stored.
    private sealed class WriteBatch(Report report, string verb, ResumableWrites writes, Func<Literal, IObjectCommand> operation)
    {
        // The writes that have started, in order. A null item marks the end.
        // Writer.Complete is avoided because it loads .NET's exception messages, which slows down the command.
        private readonly Channel<PendingWrite?> _inFlight = Channel.CreateBounded<PendingWrite?>(InFlightMax);
        private readonly Lock _startLock = new();
        private Exception? _failure;
        private Literal? _lastStored;
        private int _storedCount;

        public async Task RunAsync(IEnumerable<Literal> elements, CancellationToken cancel)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            using var drainTimeout = new CancellationTokenSource();
            using var stopped = stop.Token.Register(() => drainTimeout.CancelAfter(DrainTimeout));
            // Read standard input on another thread, because reading blocks and must not delay the output of finished writes.
            _ = elements is Literal[] ? StartWritesAsync(elements, stop.Token) : Task.Run(() => StartWritesAsync(elements, stop.Token), CancellationToken.None);
            try
            {
                while (await _inFlight.Reader.ReadAsync(stop.Token) is { } write)
                    if (!await AwaitWriteAsync(write.Element, write.Done, drainTimeout.Token)) await stop.CancelAsync();
            }
            catch (OperationCanceledException stopping)
            {
                _failure ??= stopping;
            }
            if (_failure is null && !cancel.IsCancellationRequested) return;
            await stop.CancelAsync();
            lock (_startLock) { }   // Wait for a write that is just starting. After this lock, no more writes start.
            while (_inFlight.Reader.TryRead(out var write) && write is not null) await AwaitWriteAsync(write.Element, write.Done, drainTimeout.Token);
            var (code, message) = Failure.Of(_failure ?? new OperationCanceledException(cancel));
            if (_lastStored is null) throw new CommandException(code, message);
            string stored = $"Stored before that: {_storedCount}, the last of them {Values.Excerpt(_lastStored)}";
            throw new CommandException(code, $"{message.TrimEnd('.')}. {stored}{writes.ResumeHint()}");
        }

        private async Task StartWritesAsync(IEnumerable<Literal> elements, CancellationToken stop)
        {
            try
            {
                foreach (var element in elements)
                {
                    await _inFlight.Writer.WaitToWriteAsync(stop);
                    lock (_startLock)
                    {
                        stop.ThrowIfCancellationRequested();
                        _inFlight.Writer.TryWrite(new(element, writes.WriteAsync(element, operation)));
                    }
                }
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)   // Reading an element, or building its operation, has failed.
            {
                _failure ??= failure;
            }
            await _inFlight.Writer.WriteAsync(null, stop);
        }

        private async Task<bool> AwaitWriteAsync(Literal element, Task<ContentHash> done, CancellationToken drainTimeout)
        {
            try
            {
                var entry = await done.WaitAsync(drainTimeout);
                (_lastStored, _storedCount) = (element, _storedCount + 1);
                report.Write(
                    () => new JsonObject { [verb] = JsonLine.From(element), ["entry"] = entry.ToString() },
                    () => $"{verb} {Values.Text(element)}  {entry}");
                return true;
            }
            catch (HhsException refused)
            {
                // Add the element's text to the error, because the object's own message names only its hash.
                _failure ??= new HhsException(refused.Why with { Detail = $"not {verb}: {Values.Excerpt(element)}: {refused.Message}" });
            }
            catch (Exception failure)
            {
                _failure ??= failure;
            }
            return false;
        }
    }

    private const int InFlightMax = 256;
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(4);
}

/// <summary>The arguments and options of the commands that write elements. Elements can be texts, JSON values, or lines of standard input.</summary>
internal sealed class ElementArguments
{
    public Argument<string> Object { get; } = ObjectCommand.ObjectArgument();

    public Argument<string[]> Texts { get; } = new("ELEMENT") { Description = "Elements, as text", Arity = ArgumentArity.ZeroOrMore };

    public Option<string[]> Jsons { get; } = Options.Repeated("--json-element", "JSON",
        "An element as JSON: a number, text, array, object, true or false; repeat for more");

    public Option<bool> Stdin { get; } = new("--stdin")
    {
        Description = "Read further elements from standard input, one a line. Each is reported once it is on disk",
    };

    public Option<bool> Barrier { get; } = new("--barrier")
    {
        Description = "Win over concurrent changes of the element, in a set made with --barrier-add or --barrier-delete",
    };

    public Option<string?> Child { get; } = ObjectCommand.ChildOption();

    public void AddTo(Command command)
    {
        command.Arguments.Add(Object);
        command.Arguments.Add(Texts);
        foreach (var option in (Option[])[Jsons, Stdin, Barrier, Child]) command.Options.Add(option);
    }

    /// <summary>
    /// Returns the elements: first the texts, then the JSON values, then standard input. Invalid arguments are refused before anything is written.
    /// </summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="keepsEmptyLines">Called while standard input is read. Returns true if an empty line is an element, as it is in a log.</param>
    /// <param name="allowsEmpty">True if no element is required, because the command has attachments to write.</param>
    public IEnumerable<Literal> Read(ParseResult parsed, Func<bool> keepsEmptyLines, bool allowsEmpty)
    {
        string[] texts = parsed.GetValue(Texts)!;
        Literal[] given = [.. texts.Select(t => (Literal)t), .. parsed.GetValue(Jsons)!.Select(json => Values.ParseJson(json, $"--json-element '{json}'"))];
        bool stdin = parsed.GetValue(Stdin);
        if (given.Length == 0 && !stdin && !allowsEmpty)
            throw CommandException.BadInput("no element is given: name at least one, or use --json-element or --stdin");
        return stdin ? given.Concat(Lines().Where(line => line.Length > 0 || keepsEmptyLines()).Select(line => (Literal)line)) : given;
    }

    private static IEnumerable<string> Lines()
    {
        while (CommandIo.Input.ReadLine() is { } line) yield return line;
    }
}
