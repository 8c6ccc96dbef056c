using System.Text.Json.Nodes;
using Hhs.Actors.Audiences;
using Hhs.Actors.Node;

namespace Hhs.Node;

/// <c>hhs offer</c>: shows or sets an object's allow list, which names the peers that may download it.
internal static class OfferCommand
{
    public static Command Make()
    {
        var target = ObjectCommand.ObjectArgument();
        var to = new Argument<string[]>("WHO")
        {
            Description = $"The allow list: '{EveryoneWord}', or key ids (or public keys) of peers. Without it, the current list is shown",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var holders = new Option<string?>("--holders")
        {
            Description = "Allow the creators of this permissions object, and the holders of one of its permissions",
            HelpName = "CAPS",
        };
        var capability = new Option<string?>("--capability") { Description = "The permission for --holders", HelpName = "PERMISSION" };
        var command = new Command("offer", "Choose which peers may download an object (allow list)") { target, to, holders, capability };
        command.SetAction(async (parsed, _) =>
        {
            var context = new CommandContext(parsed);
            await using var node = await context.OpenOfflineAsync();
            var names = new ObjectNames(node.Journal);
            var id = names.Resolve(parsed.GetValue(target)!);
            var requested = ParseAudience(parsed.GetValue(to)!, parsed.GetValue(holders), parsed.GetValue(capability), names);
            if (requested is Audience.Keys(var keys)) await PeerKeys.RejectUserKeysAsync(node, keys);
            if (requested is Audience.Holders holding) await CheckAsync(node, holding, context.Report);
            if (requested is not null) await node.Peers.OfferToAsync(id, requested);
            var audience = await node.Peers.AudienceAsync(id);
            context.Report.Write(() => Json(id, audience), () => $"{id} can be downloaded by {Text(audience)}");
            return ExitCode.Ok;
        });
        return command;
    }

    private static Audience? ParseAudience(string[] to, string? holders, string? capability, ObjectNames names)
    {
        if ((holders is null) != (capability is null)) throw CommandException.BadInput("--holders CAPS and --capability PERMISSION go together");
        if (holders is not null)
        {
            if (to.Length > 0) throw CommandException.BadInput("either --holders or WHO, not both");
            if (capability!.Length == 0 || capability.Any(char.IsControl)) throw CommandException.BadInput("--capability needs a name");
            return new Audience.Holders(names.Resolve(holders), capability);
        }
        if (to is [EveryoneWord]) return new Audience.Everyone();
        return to.Length == 0 ? null : new Audience.Keys([.. to.Select(Keys.ParseId)]);
    }

    // Validates --holders and --capability. Throws if --holders does not name a permissions object.
    // An unknown permission only causes a warning, because it can be defined later.
    private static async Task CheckAsync(HhsNode node, Audience.Holders holders, Report report)
    {
        var (caps, capability) = holders;
        var contents = await new CapabilitiesHandle(await node.OpenAsync(caps)).ContentsAsync();
        if (contents.Capabilities.All(one => one.CapName != capability))
            report.Warn($"there is no permission '{capability}' yet, so only the creators get the object");
    }

    private static JsonObject Json(ContentHash id, Audience audience)
    {
        var json = new JsonObject { ["id"] = id.ToString() };
        switch (audience)
        {
            case Audience.Everyone: json["to"] = EveryoneWord; break;
            case Audience.Keys(var keys): json["keys"] = JsonLine.Array(keys, k => k.ToString()); break;
            case Audience.Holders(var caps, var capability):
                json["holdersOf"] = caps.ToString();
                json["capability"] = capability;
                break;
        }
        return json;
    }

    private static string Text(Audience audience) => audience switch
    {
        Audience.Keys({ Count: 0 }) => "nobody",
        Audience.Keys(var keys) => string.Join(", ", keys),
        Audience.Holders(var caps, var capability) => $"the creators of {caps} and the holders of {Report.Visible(capability)}",
        _ => "everyone who asks",
    };

    private const string EveryoneWord = "everyone";
}
