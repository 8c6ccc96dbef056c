using System.Text.Json.Nodes;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Node.Commands;

/// <summary>News that this device was removed from a private object, as commands tell it.</summary>
/// <param name="End">How its access ended.</param>
/// <param name="By">Your name for the person who ended it; null where names were not read.</param>
internal sealed record EndedAccess(AccessEnd End, string? By = null)
{
    /// <summary>The news in one sentence.</summary>
    public string Sentence => End.Text(By);

    /// <summary>That of an object; null where access has not ended.</summary>
    public static async Task<EndedAccess?> OfAsync(PersonHome home, ObjectProtocol.Status status) =>
        status.End is { } end ? new EndedAccess(end).Named((await home.ReadAsync()).Names) : null;

    /// <summary>That of all objects of a store, without names. Everybody sees who may do what, so it takes no secret key.</summary>
    public static Dictionary<ContentHash, EndedAccess> AllIn(CommandContext context, IJournal journal)
    {
        var ended = new Dictionary<ContentHash, EndedAccess>();
        var homes = PrivateObjects.HomesIn(journal);
        var objects = PrivateObjects.In(journal).Where(id => !homes.Contains(id)).ToList();
        if (objects.Count == 0 || KeyOf(context) is not { } own) return ended;
        string[] keys = [.. MemberKeys.IdsIn(journal).Prepend(own).Select(key => key.ToString())];
        foreach (var id in objects)
        {
            var replica = StoredReplica.Read(id, journal, new(id, journal, PayloadCacheBytes), Kinds.Types);
            if (replica.Object is SealedObject obj && new AccessWatch(obj).At(replica.Log.FrontierVersion, keys).End is { } end) ended[id] = new(end);
        }
        return ended;
    }

    /// <summary>Whether reading names would ask for the passphrase of the identity.</summary>
    public static bool NeedsPassphrase(CommandContext context) =>
        CommandIo.Current is null && IdentityFile.PathOf(context.Settings) is { } file && IdentityFile.HasPassphrase(file);

    /// <summary>Warns that what a command puts out is the last version in which this device was a member, if it is.</summary>
    public static async Task WarnAsync(Report report, PersonHome home, ObjectProtocol.Status status, string name)
    {
        if (await OfAsync(home, status) is { } ended) report.Warn($"{name}: {ended.Sentence}. {LastVersion}{ended.Late}");
    }

    /// <summary>Warns that this device was removed, if it was.</summary>
    public static async Task WarnAsync(Report report, PersonHome home, ObjectProtocol.Status status)
    {
        if (await OfAsync(home, status) is { } ended) report.Warn($"{ended.Sentence}{ended.Late}");
    }

    /// <summary>Tells of the removal of this device when it is heard of, until cancelled.</summary>
    public static async Task WatchAsync(Report report, PersonHome home, ObjectHandle handle, CancellationToken cancel)
    {
        try
        {
            await foreach (var status in handle.AccessChangesAsync(cancel)) await WarnAsync(report, home, status);
        }
        catch (Exception over) when (over is OperationCanceledException or HhsException or ObjectDisposedException)   // the command says why it ends
        {
        }
    }

    /// <summary>Writes. An object does not know your names for people, so its refusal of a removed device gets them here.</summary>
    public static async Task<T> WriteAsync<T>(StoredObjects store, ObjectHandle handle, Func<Task<T>> write)
    {
        try
        {
            return await write();
        }
        catch (Exception refused) when (Failure.Of(refused).Code == ExitCode.Refused)
        {
            if (await OfAsync(store.Home, await handle.StatusAsync()) is not { } ended) throw;
            throw new CommandException(ExitCode.Refused, refused.Message.Replace(ended.End.Text(), ended.Sentence, StringComparison.Ordinal));
        }
    }

    /// <summary>The same with your name for the person.</summary>
    public EndedAccess Named(HomeNames names) => this with { By = names.Shown(End.By) };

    /// <summary>The news with what follows from it.</summary>
    /// <param name="name">The object, as it was named.</param>
    public string Text(string name) => $"{Sentence}. {LastVersion}{Late}{WayBack(name)}";

    /// <summary>The news for scripts.</summary>
    public JsonObject Json() => new() { ["by"] = End.By.ToString(), ["why"] = Sentence, ["onlyHere"] = End.OnlyHere };

    private string Late => End.OnlyHere switch
    {
        0 => "",
        1 => $". 1 change of yours is {OnlyHere.Text}",
        var count => $". {count} changes of yours are {OnlyHere.Text}",
    };

    private string WayBack(string name) => End.Cause switch
    {
        AccessEnd.Causes.DeviceRemoved => $". 'hhs device add' and your recovery phrase give it access again{ExportFirst}",
        AccessEnd.Causes.InvitationClosed => $". A manager can add you with 'hhs members {name} add KEYID'{ExportFirst}",
        _ => $". 'hhs export {name}' and 'hhs create ... --from {name}' make a copy of your own",
    };

    private string ExportFirst => End.OnlyHere == 0 ? "" : ". Export it first: after that it shows what the others have";

    private static KeyId? KeyOf(CommandContext context) => CommandIo.Current?.Node.KeyId
        ?? (IdentityFile.PathOf(context.Settings) is { } file ? IdentityFile.PublicKeyOf(file)?.KeyId : null);

    private const string LastVersion = "You have the last version to which this device had access";
    private const int PayloadCacheBytes = 1 << 20;
}
