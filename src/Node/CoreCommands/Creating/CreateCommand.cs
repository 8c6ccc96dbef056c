using Hhs.Model.Types.Record;

namespace Hhs.Node;

/// <summary><c>hhs create</c>: one subcommand for each type.</summary>
internal static class CreateCommand
{
    public static Command Make()
    {
        var create = new Command("create", "Create an object: a map, set, list, text, record, counter or another type");
        var map = new Command("map", "Create a map: rows by key, as a record stores them. Write with 'hhs set NAME KEY COLUMN VALUE' or 'hhs import'");
        create.Subcommands.Add(CreateOptions.BuildCommand(map, _ => newObject => newObject.Governed(RecordPayloads.Create(newObject.Seed))));
        foreach (var type in TypeNames.Types.Descriptions)
        {
            var command = type.ShortName switch
            {
                TypeNames.Caps => CreateCaps.Make(),
                "record" => CreateRecord.Make(type),
                "set" => CreateSet.Make(),
                "space" => CreateSpace.Make(),
                _ => MakeGeneric(type),
            };
            if (type.Name != type.ShortName) command.Aliases.Add(type.Name);
            create.Subcommands.Add(command);
        }
        create.Subcommands.Add(CreateGroup.Make());
        return create;
    }

    // Builds the subcommand for a type that has no options of its own.
    private static Command MakeGeneric(TypeDescription type)
    {
        var initial = new InitialOptions();
        var command = new Command(type.ShortName, $"Create {type.Title}. Operations: {string.Join(", ", type.Operations.Select(operation => operation.Word))}");
        initial.AddTo(command, type);
        return CreateOptions.BuildCommand(command, parsed =>
        {
            var initialValue = initial.Read(parsed, type);
            return newObject => type.Create(newObject with { Initial = initialValue });
        });
    }
}
