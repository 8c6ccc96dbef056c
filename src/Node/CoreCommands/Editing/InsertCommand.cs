using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;

namespace Hhs.Node;

/// <c>hhs insert</c>: inserts into a text or list. A large input is split into as many operations as needed.
internal static class InsertCommand
{
    private static readonly Option<bool> Stdin = new("--stdin") { Description = "Insert standard input: into a text as it is, into a list one item a line" };

    // Carries the text of standard input, so that a running node that executes the command receives it in one piece.
    private static readonly Option<string?> Input = new("--input") { Hidden = true };

    private static readonly FileOption Files = new("Attach these files as items of a list");

    public static Command Make()
    {
        var (target, child) = (ObjectCommand.ObjectArgument(), ObjectCommand.ChildOption());
        var index = new Argument<int>("AT")
        {
            Description = "Index before which to insert: 0 for the beginning, -1 for the end",
            CustomParser = Indices.IndexParser("AT", -1),
        };
        var values = new Argument<string[]>("VALUE") { Description = "The text, or one or more items of a list", Arity = ArgumentArity.ZeroOrMore };
        var json = Values.JsonOption();
        var atOption = ObjectCommand.AtOption();
        var command = new PreparedCommand("insert", "Insert into a text or list", PrepareAsync) { target, index, values, json, Stdin, Input, child, atOption };
        ResumableWrites.AddTo(command);
        Files.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            var (given, input) = (parsed.GetValue(values)!, parsed.GetValue(Input));
            bool hasFiles = Files.CountIn(parsed) > 0;
            if (given.Length == 0 && input is null && !hasFiles) throw CommandException.BadInput("there is nothing to insert: give a VALUE, --file or --stdin");
            if (given.Length > 0 && hasFiles) throw CommandException.BadInput("a VALUE and --file exclude each other");
            if (given.Length > 0 && input is not null) throw CommandException.BadInput("a VALUE and --stdin exclude each other");
            var context = new CommandContext(parsed);
            await using var store = await context.OpenStoredAsync();
            var handle = await ObjectCommand.OpenAsync(store, parsed.GetValue(target)!, parsed.GetValue(child));
            if (ObjectCommand.ParseVersion(parsed.GetValue(atOption)!) is { } version) handle = handle.At(version);
            var writes = await ResumableWrites.OpenAsync(parsed, store, handle, cancel);
            int at = parsed.GetValue(index);
            var (entry, done) = handle.TypeId switch
            {
                SequenceType.Id when hasFiles =>
                    await Files.WriteAsync(parsed, store, handle, files => InsertItemsAsync(new(handle), at, files, writes, cancel), cancel),
                _ when hasFiles => throw TypeNames.WrongTypeError(handle, "insert --file", "list"),
                TextType.Id when given.Length > 1 => throw CommandException.BadInput("a text takes one VALUE: put it in quotes"),
                TextType.Id => await InsertTextAsync(new(handle), at, input ?? given[0], writes, cancel),
                SequenceType.Id => await InsertItemsAsync(new(handle), at, Items(), writes, cancel),
                _ => throw TypeNames.WrongTypeError(handle, "insert", "text or list"),
            };
            context.Report.Write(() => new JsonObject { ["done"] = done, ["entry"] = entry.ToString() }, () => $"{done}  {entry}");
            return ExitCode.Ok;

            Literal[] Items() => [.. (input is null ? given : Lines(input)).Select(item => Values.Parse(item, parsed.GetValue(json)))];
        });
        return command;
    }

    // Reads standard input in the calling process, and replaces --stdin with the hidden option that carries the text.
    private static async Task<PreparedArguments> PrepareAsync(ParseResult parsed, string[] arguments, CancellationToken cancel)
    {
        if (Files.CountIn(parsed) > 0) return Files.Prepare(parsed, arguments, Stdin.Name, "--json-value", "--import");
        if (!parsed.GetValue(Stdin)) return new(arguments);
        string text = await Task.Run(Console.In.ReadToEnd, cancel).WaitAsync(cancel);
        if (text.Length == 0) throw CommandException.BadInput("standard input is empty: there is nothing to insert");
        return new([.. ResumableWrites.WithImportName(parsed, arguments).Select(argument => argument == Stdin.Name ? $"{Input.Name}={text}" : argument)]);
    }

    private static async Task<(ContentHash Entry, string Done)> InsertTextAsync(
        TextHandle text, int at, string all, ResumableWrites writes, CancellationToken cancel)
    {
        var parts = new Progress(writes, all.Length, "characters", cancel);
        int index = Indices.ResolveIndex(at, (await text.TextAsync()).Length);
        var entry = await text.InsertAsync(index, all, (part, operation) => parts.WriteAsync(part, part.Length, operation));
        return (entry, parts.Summary);
    }

    private static async Task<(ContentHash Entry, string Done)> InsertItemsAsync(
        SequenceHandle list, int at, Literal[] all, ResumableWrites writes, CancellationToken cancel)
    {
        var parts = new Progress(writes, all.Length, "items", cancel);
        int index = Indices.ResolveIndex(at, (await list.ItemsAsync()).Count);
        var entry = await list.InsertAsync(index, all, (part, operation) => parts.WriteAsync(new Literal.Array(part), part.Length, operation));
        return (entry, parts.Summary);
    }

    // Writes the parts of an insertion one at a time. If the insertion is interrupted, the error says how much was stored.
    private sealed class Progress(ResumableWrites writes, int count, string unit, CancellationToken cancel)
    {
        private int _storedCount;

        public string Summary => $"inserted {count} {(count == 1 ? unit.TrimEnd('s') : unit)}";

        public async Task<ContentHash> WriteAsync(Literal part, int length, IObjectCommand operation)
        {
            try
            {
                cancel.ThrowIfCancellationRequested();
                var entry = await writes.WriteAsync(part, operation);
                _storedCount += length;
                return entry;
            }
            catch (Exception failure) when (_storedCount > 0)
            {
                var (code, message) = Failure.Of(failure);
                throw new CommandException(code,
                    $"{message.TrimEnd('.')}. Stored before that: the first {_storedCount} of {count} {unit}{writes.ResumeHint()}");
            }
        }
    }

    private static string[] Lines(string text) => (text.EndsWith('\n') ? text[..^1] : text).Split('\n').Select(line => line.TrimEnd('\r')).ToArray();
}
