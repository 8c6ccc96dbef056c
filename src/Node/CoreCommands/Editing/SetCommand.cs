using System.CommandLine.Parsing;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Text;
using Hhs.Node.Commands.Files;

namespace Hhs.Node.Commands.Objects;

/// <summary>The commands that edit an object's contents: <c>hhs do</c>, <c>set</c>, <c>clear</c>, <c>delete</c> and <c>move</c>.</summary>
internal static class EditCommands
{
    /// <summary>
    /// Builds <c>hhs do</c>, which applies any operation that an object's data type declares. It makes types usable that have no dedicated commands.
    /// </summary>
    public static Command Do()
    {
        var operation = new Argument<string[]>("OPERATION")
        {
            Description = "An operation of the type, with its argument: add 5, or set FIELD=VALUE",
            Arity = ArgumentArity.OneOrMore,
        };
        var json = Values.JsonOption();
        var command = new Command("do", "Apply any operation of the object's type, written as for 'hhs tx --do'") { operation, json };
        return ObjectCommand.WithWriteAction(command, async (parsed, _, handle) =>
        {
            string[] words = parsed.GetValue(operation)!;
            string text = string.Join(' ', words);
            var parser = new OperationParser(value => Values.Parse(value, parsed.GetValue(json)), text);
            if (parser.Operation(handle.TypeId, words[0], words.Length == 1 ? null : text[(words[0].Length + 1)..]) is not var (known, given))
                throw TypeNames.UnreadableError(handle) ?? CommandException.BadInput(
                    $"a {TypeNames.Of(handle.TypeId)} has no operation '{text}'; it has {OperationParser.OperationsOf(handle.TypeId)}");
            return (await handle.ApplyAsync(new ObjectMessages.Do(known.Word, given)), $"did {text}");
        });
    }

    public static Command Set()
    {
        var words = new Argument<string[]>("[FIELD] VALUE")
        {
            Description = "The value. For a record: FIELD VALUE. For a row of a map: KEY COLUMN VALUE", Arity = new ArgumentArity(0, 3),
        };
        var json = Values.JsonOption();
        var file = new FileOption("Attach this file in the place of VALUE");
        var command = new PreparedCommand("set", "Set a register, a record's field or a map's cell", (parsed, arguments, _) =>
        {
            if (parsed.GetValue(words) is [] && file.CountIn(parsed) == 0) throw CommandException.BadInput("there is nothing to set: give a VALUE, or --file");
            if (file.CountIn(parsed) > 1) throw CommandException.BadInput("a value is one file: name one, and write --file after the arguments");
            return Task.FromResult(file.Prepare(parsed, arguments, json.Name));
        })
        {
            words, json,
        };
        file.AddTo(command);
        return ObjectCommand.WithWriteAction(command, isLong: parsed => file.CountIn(parsed) > 0, async (parsed, store, handle, cancel) =>
        {
            string[] given = parsed.GetValue(words)!;
            if (file.CountIn(parsed) > 0) return await file.WriteAsync(parsed, store, handle, await FileWriterAsync(handle, given), cancel);
            bool asJson = parsed.GetValue(json);
            var value = Values.Parse(given[^1], asJson);
            switch (handle.TypeId, given)
            {
                case (RegisterType.Id, [_]): return (await new RegisterHandle(handle).SetAsync(value), $"set {Values.Text(value)}");
                case (RecordType.Id, [.., _, _]): return await SetFieldAsync(handle, given, asJson ? value : null);
                case (RegisterType.Id, _): throw CommandException.BadInput("a register has no fields: hhs set REGISTER VALUE (quote a value with spaces)");
                case (RecordType.Id, _): throw CommandException.BadInput("for a record, name the field too: hhs set RECORD FIELD VALUE");
                default: throw TypeNames.WrongTypeError(handle, "set", "register or record");
            }
        });
    }

    // Checks that `location` names a valid place for an attachment, and returns a function that writes the attachment's reference there.
    // The check is a separate first step, because storing the file can take a minute.
    private static async Task<Func<Literal[], Task<(ContentHash?, string)>>> FileWriterAsync(ObjectHandle handle, string[] location)
    {
        switch (handle.TypeId, location)
        {
            case (RegisterType.Id, []): return async files => (await new RegisterHandle(handle).SetAsync(files[0]), $"set {Values.Text(files[0])}");
            case (RecordType.Id, [_] or [_, _]): break;
            case (RegisterType.Id, _): throw CommandException.BadInput("a register has no fields: hhs set REGISTER --file FILE");
            case (RecordType.Id, _): throw CommandException.BadInput("write hhs set RECORD FIELD --file FILE, or hhs set MAP KEY COLUMN --file FILE");
            default: throw TypeNames.WrongTypeError(handle, "set", "register or record");
        }
        var fields = await NamedFields.ReadForFieldAsync(handle, location[0], location.ElementAtOrDefault(1));
        string name = location is [var key, var column] ? fields.CellName(key, column) : location[0];
        _ = fields.ItemFor(name, "");
        return async files => (await fields.SetAsync(handle, name, files[0]), $"set {name}: {Values.Text(files[0])}");
    }

    private static async Task<(ContentHash?, string)> SetFieldAsync(ObjectHandle record, string[] given, Literal? json)
    {
        var fields = await NamedFields.ReadForFieldAsync(record, given[0], given.Length == 3 ? given[1] : null);
        var (name, text) = (given is [var key, var column, _] ? fields.CellName(key, column) : given[0], given[^1]);
        var value = json ?? fields.ParseValue(name, text);
        try
        {
            return (await fields.SetAsync(record, name, value), $"set {name}: {Values.Text(value)}");
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation && json is null && Values.IsJson(text))
        {
            // The value was refused as a string. Retry with it parsed as JSON, because the schema may require another type, such as a number.
            return (await fields.SetAsync(record, name, Values.Parse(text, asJson: true)), $"set {name}: {text}");
        }
    }

    public static Command Delete()
    {
        var from = new Argument<int>("FROM") { Description = "Index of the first character or item", CustomParser = IndexParser("FROM", 0) };
        var count = new Argument<int>("COUNT")
        {
            Description = "How many",
            DefaultValueFactory = _ => 1,
            CustomParser = Numbers.Parser("COUNT", "1 or 20", 1, int.MaxValue),
        };
        var at = ObjectCommand.AtOption();
        return ObjectCommand.WithWriteAction(new Command("delete", "Delete a range of a text or list") { from, count, at }, async (parsed, _, handle) =>
        {
            int first = parsed.GetValue(from), length = parsed.GetValue(count);
            var pinned = await PinVersionAsync(handle, parsed.GetValue(at)!);
            string deleted = handle.TypeId switch
            {
                TextType.Id => await DeleteAsync(new TextHandle(pinned), first, length),
                SequenceType.Id => await DeleteAsync(new SequenceHandle(pinned), first, length),
                _ => throw TypeNames.WrongTypeError(handle, "delete", "text or list"),
            };
            return (null, $"deleted {length}: {Values.Excerpt(deleted)}");
        });
    }

    private static async Task<string> DeleteAsync(TextHandle text, int first, int count)
    {
        string all = await text.TextAsync();
        RequireRange(first, count, all.Length);
        await text.DeleteAsync(first, count);
        return all.Substring(first, count);
    }

    private static async Task<string> DeleteAsync(SequenceHandle list, int first, int count)
    {
        var all = await list.ItemsAsync();
        RequireRange(first, count, all.Count);
        await list.DeleteAsync(first, count);
        return string.Join(", ", all.Skip(first).Take(Math.Min(count, ListedItemsMax)).Select(Values.Excerpt)) + (count > ListedItemsMax ? ", ..." : "");
    }

    // Pins the handle to one version for both reading and writing, because a change that arrives in between would shift the indices.
    private static async Task<ObjectHandle> PinVersionAsync(ObjectHandle handle, string[] at) =>
        handle.At(ObjectCommand.ParseVersion(at) ?? (await handle.StatusAsync()).Frontier);

    public static Command Move()
    {
        var from = new Argument<int>("FROM") { Description = "Index of the item to move", CustomParser = IndexParser("FROM", 0) };
        var before = new Argument<int>("BEFORE")
        {
            Description = "Index of the item before which it goes, counted before the move; -1 for the end",
            CustomParser = IndexParser("BEFORE", -1),
        };
        var at = ObjectCommand.AtOption();
        return ObjectCommand.WithWriteAction(new Command("move", "Move one item of a list") { from, before, at }, async (parsed, _, handle) =>
        {
            if (handle.TypeId != SequenceType.Id) throw TypeNames.WrongTypeError(handle, "move", "list");
            var list = new SequenceHandle(await PinVersionAsync(handle, parsed.GetValue(at)!));
            var items = await list.ItemsAsync();
            int moved = parsed.GetValue(from);
            RequireRange(moved, 1, items.Count);
            return (await list.MoveAsync(moved, ResolveIndex(parsed.GetValue(before), items.Count)), $"moved 1 item: {Values.Excerpt(items[moved])}");
        });
    }

    public static Command Clear() => ObjectCommand.WithWriteAction(new Command("clear", "Remove the value of a register"), async (_, _, handle) =>
        handle.TypeId == RegisterType.Id
            ? (await new RegisterHandle(handle).ClearAsync(), "cleared")
            : throw TypeNames.WrongTypeError(handle, "clear", "register"));

    /// <summary>Returns a parser for an index. If <paramref name="min"/> is negative, -1 is accepted and means the end.</summary>
    public static Func<ArgumentResult, int> IndexParser(string name, int min) =>
        Numbers.Parser(name, min < 0 ? "0, 3 or -1 for the end" : "0 or 3", min, int.MaxValue);

    /// <summary>Resolves -1 to the end of a text or list, and throws if the index is out of range.</summary>
    public static int ResolveIndex(int at, int length)
    {
        if (at == -1) return length;
        if (at < 0 || at > length) throw CommandException.BadInput($"there is no index {at}: it goes from 0 to {length}, and -1 is the end");
        return at;
    }

    private static void RequireRange(int from, int count, int length)
    {
        if (from < 0 || count < 1 || from > length - count)
            throw CommandException.BadInput($"there is no such range: the length is {length}, and indices begin at 0");
    }

    private const int ListedItemsMax = 5;
}
