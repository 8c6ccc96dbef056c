using System.Text.Json.Nodes;

namespace Hhs.Node;

/// <c>hhs member SPACE NAME TYPE</c>: adds an object to a space.
internal static class MemberCommand
{
    public static Command Make()
    {
        var name = new Argument<string>("NAME") { Description = "Name of the object in the space" };
        var type = new Argument<string?>("TYPE") { Description = $"Its type: {TypeNames.NestableNames}", Arity = ArgumentArity.ZeroOrOne };
        var initial = new InitialOptions();
        var requires = new Option<string[]>("--requires", "--require")
        {
            Description = "An action of the type or 'all', and the permission of the space that it needs; repeat for more",
            HelpName = "ACTION=PERMISSION",
            DefaultValueFactory = _ => [],
        };
        var create = new Option<string?>("--create") { Description = "Instead of TYPE and its options: any create payload", HelpName = "JSON" };
        var command = new Command("member", "Add an object to a space") { name, type, requires, create };
        initial.AddTo(command);
        return SpaceCommand.On(command, async (parsed, context, space) =>
        {
            if (space.Create.HasRules)
                throw CommandException.BadInput("the rules declare the maps: change them with 'hhs rules NAME --set FILE'");
            if (parsed.GetValue(create) is not null && initial.AreGiven(parsed))
                context.Report.Warn("--initial, --element and --value are ignored, because --create has the whole create payload");
            var payload = (parsed.GetValue(create), parsed.GetValue(type)) switch
            {
                ({ } text, null) => Values.Parse(text, true) as Literal.Map
                    ?? throw CommandException.BadInput("--create takes a JSON object: the create payload of a type"),
                (null, { } kind) => Create(kind, parsed),
                _ => throw CommandException.BadInput($"give either a TYPE ({TypeNames.NestableNames}) or --create JSON"),
            };
            var required = parsed.GetValue(requires) is { Length: > 0 } given ? CreateOptions.ParseRequirements(given, "--requires", "action") : null;
            var member = await space.AddMemberAsync(parsed.GetValue(name)!, payload, required);
            context.Report.Write(
                () => new JsonObject { ["entry"] = member.Id.ToString(), ["member"] = member.Id.ToString(), ["name"] = member.Name, ["type"] = member.TypeId },
                () => $"{member.Id}  {Report.Visible(member.Name)}");
            return ExitCode.Ok;
        });

        Literal.Map Create(string kind, ParseResult parsed)
        {
            var known = TypeNames.Nested(kind)
                ?? throw CommandException.BadInput($"a space cannot hold an object of type '{kind}'; types are {TypeNames.NestableNames}");
            return known.Create(new(parsed.GetValue(name)!) { Initial = initial.Read(parsed, known), IsMember = true, ForOriginals = true });
        }
    }
}
