using Hhs.Actors.Node;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;

namespace Hhs.Node;

/// <summary><c>hhs set</c>: sets a register, a record's field or a map's cell.</summary>
internal static class SetCommand
{
    public static Command Make()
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
}
