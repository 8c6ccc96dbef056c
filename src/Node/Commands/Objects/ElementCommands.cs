using System.Text.Json.Nodes;
using System.Threading.Channels;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Node.Commands.Files;

namespace Hhs.Node.Commands.Objects;

/// <c>hhs add</c> and <c>hhs remove</c>: write or remove elements of a set, records of a log, or fields of a record.
internal static class ElementCommands
{
    public static Command Add() => Make(
        "add", "Add elements to a set or growset, records to a log, or nested objects to a record", "added", Adding, new("Attach these files as elements"));

    public static Command Remove() => Make("remove", "Remove elements from a set, or fields or rows from a record", "removed", Removing, files: null);

    private static Func<Literal, IObjectCommand> Adding(ObjectHandle handle, Target target) => handle.TypeId switch
    {
        LogType.Id => element => new LogMessages.Append(element),
        RecordType.Id => element => Nested(element, target),
        SetType.Id or NativeSetType.Id when target.Nested => NestedSet,
        SetType.Id or NativeSetType.Id => element => new SetMessages.Add(element, target.Barrier),
        _ when Kinds.Types.Describe(handle.TypeId)?.Operation("add") is { Takes: "VALUE" } => element => new ObjectMessages.Do("add", element),
        _ => throw Kinds.Wrong(handle, "add", "set, growset, log or record"),
    };

    private static Func<Literal, IObjectCommand> Removing(ObjectHandle handle, Target target) => handle.TypeId switch
    {
        RecordType.Id => element => target.Fields!.Remove(FieldName(element)),
        SetType.Id or NativeSetType.Id when target.Nested => element => new SetMessages.Remove(NestedId(element), target.Barrier),
        SetType.Id or NativeSetType.Id => element => SetMessages.RemoveAny(element, target.Barrier),
        _ => throw Kinds.Wrong(handle, "remove", "set or record"),
    };

    private static string FieldName(Literal element) =>
        element is Literal.String field ? field.Value : throw CommandException.BadInput("a field's name must be a text");

    private static ContentHash NestedId(Literal element) =>
        element is Literal.String text && ContentHash.TryParse(text.Value, out var id) ? id : throw ObjectNames.BadId(element.ToString());

    // Returns the operation that adds a set to a set of sets. The text is the new set's seed, and the entry's hash becomes its id.
    private static SetMessages.Add NestedSet(Literal element)
    {
        string seed = element is Literal.String text ? text.Value : element.ToString();
        return new(SetPayloads.Create(new SetOptions { Seed = seed }));
    }

    // Parses FIELD=TYPE into the operation that adds a nested object. The field name is the seed, and the entry's hash becomes the id.
    // The text is split at the last '=', because only a field name can contain one.
    private static RecordMessages.Add Nested(Literal element, Target target)
    {
        if (element is not Literal.String { Value: var text } || text.LastIndexOf('=') is not (> 0 and var at))
            throw CommandException.BadInput($"'{Values.Excerpt(element)}' is not FIELD=TYPE: "
                + "'hhs add' makes a nested object in a field of a record, 'hhs set' writes a value");
        var (field, kind) = (text[..at], text[(at + 1)..]);
        if (target.Fields!.HoldsObject(field))
            Failure.Warn(Console.Error, target.IsJson, $"'{Report.Visible(field)}' held another object: an empty one takes its place");
        if (Kinds.Nested(kind, field) is { } create) return new(field, create);
        throw CommandException.BadInput($"'{Values.Excerpt(text)}': no object of type '{Values.Excerpt(kind)}' can be in a field; types are {Kinds.Nestable}");
    }

    // Builds the add or remove command. Many writes are in flight at once, and each is printed when it is durable.
    private static Command Make(
        string name, string description, string verb, Func<ObjectHandle, Target, Func<Literal, IObjectCommand>> operations, FileOption? files)
    {
        var elements = new Elements();
        var attached = new Option<string[]>("--attachment") { Description = "A file in a set, by its name or id; repeat for more", HelpName = "NAME" };
        var command = new PreparedCommand(name, description, (parsed, arguments, _) =>
        {
            string[] named = parsed.GetValue(elements.Stdin) ? RepeatableWrites.Named(parsed, arguments) : arguments;
            return Task.FromResult(files?.Prepare(parsed, named, elements.Stdin.Name, "--import") ?? new(named));
        });
        elements.AddTo(command);
        RepeatableWrites.AddTo(command);
        if (files is null) command.Options.Add(attached);
        else files.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            bool isLog = false;
            string[] removed = parsed.GetValue(attached) ?? [];
            bool hasFiles = removed.Length > 0 || files?.CountIn(parsed) > 0;
            var all = elements.Of(parsed, keepsEmptyLines: () => isLog, mayBeNone: hasFiles);
            bool isSerial = all is Literal[] { Length: 1 } && !hasFiles;
            await using var store = await context.OpenStoredAsync(isLong: parsed.GetValue(elements.Stdin), isSerial);
            string? child = parsed.GetValue(elements.Child);
            var handle = await ObjectCommand.OpenAsync(store, parsed.GetValue(elements.Object)!, child);
            isLog = handle.TypeId == LogType.Id;
            bool nested = child is null && ObjectNames.CreatePayload(store.Journal, handle.Id).Has("contentType");
            var fields = handle.TypeId == RecordType.Id ? await NamedFields.OfAsync(handle) : null;
            if (hasFiles && (nested || fields is not null))
                throw CommandException.BadInput("files are elements of a set or log. For a field of a record, write hhs set RECORD FIELD --file FILE");
            var operation = operations(handle, new(nested, parsed.GetValue(elements.Barrier), fields, context.Report.Json));
            var writes = await RepeatableWrites.OpenAsync(parsed, store, handle, cancel);
            return await EndedAccess.WriteAsync(store, handle, async () => files is null
                ? await RunAsync(await ReferencesAsync(handle, removed))
                : await files.WriteAsync(parsed, store, handle, RunAsync, cancel));

            async Task<int> RunAsync(Literal[] references)
            {
                await new Run(context.Report, verb, writes, operation).RunAsync(hasFiles ? references.Concat(all) : all, cancel);
                return ExitCode.Ok;
            }
        });
        return command;
    }

    // Looks up attachment references in a set by name or id. Users cannot type a reference, because the plain output does not show it.
    private static async Task<Literal[]> ReferencesAsync(ObjectHandle set, string[] names)
    {
        if (names.Length == 0) return [];
        var contents = await set.AskAsync<SetContents>(new SetMessages.Contents());
        Attachment[] files = [.. contents.Elements.Select(each => Attachment.TryRead(each.Element, out var file) ? file : null).OfType<Attachment>()];
        return [.. names.Select(name => NamedFiles.Find(files, name).ToLiteral())];
    }

    // Describes the object that receives the elements, and the options for writing them.
    private sealed record Target(bool Nested, bool Barrier, NamedFields? Fields, bool IsJson);

    // A write in flight. It is a class, because .NET ships precompiled code for channels of reference types.
    private sealed record Begun(Literal Element, Task<ContentHash> Done);

    // Writes all elements of one command. After Ctrl-C or a failed write, it waits for the writes in flight, so that it can report which elements are stored.
    private sealed class Run(Report report, string verb, RepeatableWrites writes, Func<Literal, IObjectCommand> operation)
    {
        // A null item marks the end, because completing the channel would load .NET's message resources and slow down the command.
        private readonly Channel<Begun?> _underWay = Channel.CreateBounded<Begun?>(WritesAtOnce);
        private readonly Lock _beginning = new();
        private Exception? _failure;
        private Literal? _last;
        private int _stored;

        public async Task RunAsync(IEnumerable<Literal> elements, CancellationToken cancel)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            using var patience = new CancellationTokenSource();
            using var stopped = stop.Token.Register(() => patience.CancelAfter(LastWrites));
            // Read standard input on another thread, because reading blocks and must not delay the output of finished writes.
            _ = elements is Literal[] ? BeginAsync(elements, stop.Token) : Task.Run(() => BeginAsync(elements, stop.Token), CancellationToken.None);
            try
            {
                while (await _underWay.Reader.ReadAsync(stop.Token) is { } one)
                    if (!await EndAsync(one.Element, one.Done, patience.Token)) await stop.CancelAsync();
            }
            catch (OperationCanceledException stopping)
            {
                _failure ??= stopping;
            }
            if (_failure is null && !cancel.IsCancellationRequested) return;
            await stop.CancelAsync();
            lock (_beginning) { }   // Wait for a write that is just starting. After this lock, no more writes start.
            while (_underWay.Reader.TryRead(out var one) && one is not null) await EndAsync(one.Element, one.Done, patience.Token);
            var (code, message) = Failure.Of(_failure ?? new OperationCanceledException(cancel));
            if (_last is null) throw new CommandException(code, message);
            string stored = $"Stored before that: {_stored}, the last of them {Values.Excerpt(_last)}";
            throw new CommandException(code, $"{message.TrimEnd('.')}. {stored}{writes.HowToGoOn()}");
        }

        private async Task BeginAsync(IEnumerable<Literal> elements, CancellationToken stop)
        {
            try
            {
                foreach (var element in elements)
                {
                    await _underWay.Writer.WaitToWriteAsync(stop);
                    lock (_beginning)
                    {
                        stop.ThrowIfCancellationRequested();
                        _underWay.Writer.TryWrite(new(element, writes.WriteAsync(element, operation)));
                    }
                }
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)   // Reading an element, or building its operation, has failed.
            {
                _failure ??= failure;
            }
            await _underWay.Writer.WriteAsync(null, stop);
        }

        private async Task<bool> EndAsync(Literal element, Task<ContentHash> done, CancellationToken patience)
        {
            try
            {
                var entry = await done.WaitAsync(patience);
                (_last, _stored) = (element, _stored + 1);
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

    private const int WritesAtOnce = 256;
    private static readonly TimeSpan LastWrites = TimeSpan.FromSeconds(4);
}

/// <summary>The arguments and options of the commands that write elements. Elements can be texts, JSON values, or lines of standard input.</summary>
internal sealed class Elements
{
    public Argument<string> Object { get; } = ObjectCommand.Target();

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

    public Option<string?> Child { get; } = ObjectCommand.Child();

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
    /// <param name="mayBeNone">True if no element is required, because the command has attachments to write.</param>
    public IEnumerable<Literal> Of(ParseResult parsed, Func<bool> keepsEmptyLines, bool mayBeNone)
    {
        string[] texts = parsed.GetValue(Texts)!;
        Literal[] given = [.. texts.Select(t => (Literal)t), .. parsed.GetValue(Jsons)!.Select(json => Values.Json(json, $"--json-element '{json}'"))];
        bool stdin = parsed.GetValue(Stdin);
        if (given.Length == 0 && !stdin && !mayBeNone)
            throw CommandException.BadInput("no element is given: name at least one, or use --json-element or --stdin");
        return stdin ? given.Concat(Lines().Where(line => line.Length > 0 || keepsEmptyLines()).Select(line => (Literal)line)) : given;
    }

    private static IEnumerable<string> Lines()
    {
        while (CommandIo.Input.ReadLine() is { } line) yield return line;
    }
}
