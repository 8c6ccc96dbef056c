using Hhs.Actors.Node;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary><c>hhs permissions</c>: the commands that change a permissions object, and apply it to other objects.</summary>
internal static class PermissionCommands
{
    public static Command Make() => new("permissions", "Choose who may write, with a permissions object ('hhs create caps')")
    {
        Enroll(), Define(), Abolish(), Grant(), Revoke(), Advance(),
    };

    private static Command Enroll()
    {
        var keys = new Argument<string[]>("PUBLICKEY")
        {
            Description = "Public keys, as 'hhs id' shows them on their owners' machines",
            Arity = ArgumentArity.OneOrMore,
        };
        return ObjectCommand.WithWriteAction(new Command("enroll", "Add users' public keys to a permissions object") { keys }, async (parsed, node, handle) =>
        {
            PublicKey[] all = [.. parsed.GetValue(keys)!.Select(Keys.ParseKey)];
            var caps = AsPermissions(handle, "enroll");
            ContentHash entry = default;
            foreach (var key in all) entry = await caps.AddIdentityAsync(key);
            return (entry, $"enrolled {string.Join(", ", all.Select(k => k.KeyId))}");
        });
    }

    private static Command Grant() => WithHolderArguments(new Command("grant", "Give a permission to a user"), GrantAsync);

    private static Command Revoke() =>
        WithHolderArguments(new Command("revoke", "Take a permission from a user. Earlier changes stay, concurrent ones are ignored"), RevokeAsync);

    private static Command Advance() => ObjectCommand.WithWriteAction(
        new Command("advance", "Apply the current permissions to an object"),
        async (_, _, handle) => (await handle.AdvanceReferenceAsync(), "advanced"));

    private static Command Define()
    {
        var name = new Argument<string>("PERMISSION") { Description = "Name of the new permission" };
        var managers = new Option<string[]>("--managed-by")
        {
            Description = "Permission whose holders may grant and revoke it. The creators always may",
            HelpName = "PERMISSION",
        };
        return ObjectCommand.WithWriteAction(new Command("define", "Create a permission in a permissions object") { name, managers },
            async (parsed, _, handle) =>
        {
            string[] managedBy = parsed.GetValue(managers) is { Length: > 0 } given ? given : [CapabilityType.CreatorManager];
            CreateOptions.ValidateCapabilityName(parsed.GetValue(name)!);
            return (await AsPermissions(handle, "define").CreateCapabilityAsync(parsed.GetValue(name)!, managedBy), $"defined {parsed.GetValue(name)}");
        });
    }

    private static Command Abolish()
    {
        var name = new Argument<string>("PERMISSION") { Description = "Name of the permission" };
        return ObjectCommand.WithWriteAction(new Command("abolish", "Delete a permission, for all users") { name }, async (parsed, store, handle) =>
        {
            var entry = await AsPermissions(handle, "abolish").DeleteCapabilityAsync(parsed.GetValue(name)!);
            WarnUntilAdvanced(parsed, store, handle.Id);
            return (entry, $"abolished {parsed.GetValue(name)}");
        });
    }

    private static async Task<(ContentHash?, string)> GrantAsync(ParseResult parsed, StoredObjects _, Change change)
    {
        var (caps, grantee, cap) = (change.Permissions, change.User, change.Permission);
        bool wasLost = !await caps.HasAsync(grantee, cap) && await caps.Object.LogAsync().Select(entry => entry.Payload).OfType<Literal.Map>()
            .AnyAsync(payload => (payload.Text("action"), payload.Text("grantee"), payload.Text("capName")) == ("grant", $"{grantee}", cap));
        ContentHash? granted = null;
        if (!change.IsNow) granted = await caps.GrantAsync(grantee, cap);
        else if (change.Key is { } key) await caps.GrantNowAsync(key, cap);
        else await caps.GrantNowAsync(grantee, cap);
        if (wasLost)
        {
            string effect = change.IsNow ? "from now on" : "after 'hhs permissions advance': to prevent that, sync with its device first";
            Failure.Warn(Console.Error, parsed.GetValue(GlobalOptions.Json),
                $"this key had lost '{cap}'. Its changes since then count if they arrive {effect}");
        }
        return (granted, $"granted {cap}: {grantee}");
    }

    // The revocation is written even if the user does not hold the permission, because it also wins over a concurrent grant that has not arrived yet.
    private static async Task<(ContentHash?, string)> RevokeAsync(ParseResult parsed, StoredObjects store, Change change)
    {
        var (caps, grantee, cap) = (change.Permissions, change.User, change.Permission);
        bool wasHeld = await caps.HasAsync(grantee, cap);
        ContentHash? entry = null;
        if (change.IsNow) await caps.RevokeNowAsync(grantee, cap);
        else entry = await caps.RevokeAsync(grantee, cap);
        if (wasHeld && !change.IsNow) WarnUntilAdvanced(parsed, store, caps.Id);
        return (entry, wasHeld ? $"revoked {cap}: {grantee}" : $"{grantee} did not hold {cap}, and a concurrent grant does not count");
    }

    private static void WarnUntilAdvanced(ParseResult parsed, StoredObjects store, ContentHash caps)
    {
        if (Dependents.FirstOf(caps, store.Journal) is not { } dependent) return;
        string name = new ObjectNames(store.Journal).All.FirstOrDefault(named => named.Id == dependent).Name ?? dependent.ToString();
        Failure.Warn(Console.Error, parsed.GetValue(GlobalOptions.Json),
            $"this applies to an object only after 'hhs permissions advance': run it for '{name}', and for each other object with these permissions");
    }

    private static Command WithHolderArguments(Command command, Func<ParseResult, StoredObjects, Change, Task<(ContentHash?, string)>> write)
    {
        var grantee = new Argument<string>("KEYID") { Description = "Key id (or public key) of the user, as 'hhs id' shows it on their device" };
        var cap = new Argument<string>("PERMISSION") { Description = "Name of the permission" };
        var now = new Option<bool>("--now")
        {
            Description = "Apply it at once to all objects here that have these permissions. A grant to a public key also enrolls the user",
        };
        command.Options.Add(now);
        command.Arguments.Add(grantee);
        command.Arguments.Add(cap);
        return ObjectCommand.WithWriteAction(command, (parsed, store, handle) =>
        {
            string user = parsed.GetValue(grantee)!;
            var id = Keys.ParseId(user);
            var key = KeyId.TryParse(NameNormalizer.Clean(user), out _) ? null : Keys.ParseKey(user);
            return write(parsed, store, new(AsPermissions(handle, command.Name), id, key, parsed.GetValue(cap)!, parsed.GetValue(now)));
        });
    }

    private static CapabilitiesHandle AsPermissions(ObjectHandle handle, string command)
    {
        bool hasCapabilities = TypeNames.Of(handle.TypeId) == TypeNames.Caps || handle.TypeId == SpaceType.Id;
        if (hasCapabilities) return new(handle);
        throw TypeNames.WrongTypeError(handle, $"permissions {command}", "permissions object, or a space with permissions");
    }

    // The arguments of a grant or a revocation. Key is null if the command got a key id.
    private sealed record Change(CapabilitiesHandle Permissions, KeyId User, PublicKey? Key, string Permission, bool IsNow);
}
