using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>Answers one device's requests for collections, after the app's access callback has decided.</summary>
/// <remarks>
/// <para>
/// It finds or creates the collection, has <see cref="UserRights"/> grant or revoke the write permission, and compares the device's copy
/// with the collection's generation. The outputs are a change of the <see cref="OpenCollections"/>, and the responses to the device.
/// </para>
/// <para>All work runs in the device's request queue. Source: docs/protocol/login.md.</para>
/// </remarks>
internal sealed class CollectionOpener(LoginSocket socket, ILoginHost host)
{
    private readonly LoginRecords _records = new(host.Journal);
    private readonly GenerationStore _generations = new(host.Journal);
    private readonly HashSet<string> _sentSchemas = new(StringComparer.Ordinal);
    private volatile string? _answering;

    private LoginSession Session => socket.Session;

    /// <summary>Returns true if the collection is open, or is about to open. Any thread may call it.</summary>
    public bool Uses(string name) => _answering == name || socket.Collections.ByName.ContainsKey(name);

    /// <inheritdoc cref="OpeningRules.IsOutdated"/>
    public bool IsOutdated(OpenCollection open) =>
        OpeningRules.IsOutdated(open.Allowed, open.Request.Copy?.Generation, open.Generation, _generations.Read(open.Request.Name));

    /// <summary>Tells the device to erase its copy if the collection was deleted. Returns the request that describes the device afterwards.</summary>
    /// <remarks>Call it before the access callback, which may well throw for a collection that the app no longer knows.</remarks>
    public async Task<LoginMessage.Open> ReportDeletionAsync(LoginMessage.Open request)
    {
        if (socket.Version <= LoginMessage.FirstVersion) return request;
        if (!OpeningRules.IsCopyDeleted(request.Copy?.Generation, _generations.Read(request.Name))) return request;
        await socket.SendAsync(new LoginMessage.Gone(request.Name, Deleted)).ConfigureAwait(false);
        return request with { Copy = null };
    }

    public async Task AnswerAsync(LoginMessage.Open request, Access allowed)
    {
        _answering = request.Name;
        try
        {
            // Stop syncing the collection at once, without waiting until the loss of access has been stored.
            if (allowed == Access.None) socket.Collections.Remove(request.Name);
            await WritePermissions.RetryIfReplacedAsync(() => DecideAsync(request, allowed)).ConfigureAwait(false);
        }
        finally
        {
            _answering = null;
        }
    }

    private async Task DecideAsync(LoginMessage.Open request, Access allowed)
    {
        var type = host.RegistrationOf(request.Name);
        var collection = type is null ? new(new(), null, null) : await host.FindAsync(request.Name).ConfigureAwait(false);
        if (allowed != Access.None && WhyCannotSync(request, type!, collection.Generation) is { } why)
        {
            await RefuseAsync(request.Name, new LoginMessage.Trouble(request.Name, why)).ConfigureAwait(false);
            return;
        }

        LoginMessage? response = null;
        await Session.WithUserLockAsync(async rights =>
        {
            if (allowed != Access.None && collection is { Id: null, Generation.IsDeleted: false })
                collection = await CreateAsync(request.Name).ConfigureAwait(false);
            var access = collection.Id is null ? Access.None : allowed;
            response = await rights.ApplyAsync(Session.Device, request with { Writer = request.Writer ?? Session.PublicKey }, access, collection)
                .ConfigureAwait(false);
        }).ConfigureAwait(false);

        // There is no response if the socket has closed, or the login was revoked meanwhile.
        if (response is LoginMessage.Opened opened) await OpenAsync(new(request, opened, allowed, collection.Generation), type).ConfigureAwait(false);
        else if (response is not null) await RefuseAsync(request.Name, response).ConfigureAwait(false);
    }

    private string? WhyCannotSync(LoginMessage.Open request, ServedName type, NameGeneration generation) =>
        OpeningRules.FindObstacle(socket.Version, type.IsChecked, request.Copy?.Generation, generation) switch
        {
            SyncObstacle.OutdatedDevice => OutOfDate,
            SyncObstacle.CopyAhead => Ahead,
            _ => null,
        };

    private Task<ServedCollection> CreateAsync(string name)
    {
        int limit = host.Options.CreatedMax ?? host.Options.NamesMax;
        // The limit stops a device from inventing names. A kept name comes from the app.
        if (!socket.Kept.Contains(name) && !_records.TryCountCreated(Session.Device.User, limit))
            throw HhsException.Invalid($"you have created {limit} collections, which is the limit");
        return host.CreateForDeviceAsync(name);
    }

    private Task RefuseAsync(string name, LoginMessage response)
    {
        socket.Collections.Remove(name);
        return socket.SendAsync(response);
    }

    private async Task OpenAsync(OpenCollection open, ServedName? type)
    {
        var (request, name, generation) = (open.Request, open.Request.Name, open.Generation.Number);
        var id = open.Response.Objects is [var first, ..] ? first : (ContentHash?)null;
        if (id is not null) await PrepareCheckAsync(name, id.Value, type!.IsChecked).ConfigureAwait(false);
        if (id is not null) await SendSchemaAsync(type!).ConfigureAwait(false);
        if (id is null) await socket.LostAccess.ReportAsync(request).ConfigureAwait(false);
        else await socket.LostAccess.CancelAsync(name).ConfigureAwait(false);
        if (type is not null && WhyErase(open) is { } why)
        {
            request = request with { Copy = null };
            await socket.SendAsync(new LoginMessage.Gone(name, why)).ConfigureAwait(false);
        }
        if (id is not null && generation != (request.Copy?.Generation ?? 0)) await SendMoveAsync(request, generation, id.Value).ConfigureAwait(false);

        // The request is answered again after each change, so it must describe the copy that the device now downloads.
        if (id is not null && request.Copy is null) request = request with { Copy = new(generation, HasGrant: false, []) };
        socket.Progress.SetOpen(name, id);
        socket.Collections.Set(open with { Request = request });
        // A key whose grant is on record gets Retired instead. The mark ignores whether the collection exists, which must stay secret.
        bool isGrantUnknown = type is not null && open.Response.Access == Access.None && request.Copy is { HasGrant: true };
        await socket.SendAsync(open.Response with { IsGrantUnknown = isGrantUnknown }).ConfigureAwait(false);
        if (open.Response.Access == Access.Write) await socket.Checks.RepeatFailureAsync(name).ConfigureAwait(false);
    }

    private Task SendSchemaAsync(ServedName type)
    {
        string name = type.IsFamily ? $"{type.Name}/" : type.Name;
        if (!socket.WantsSchemas || type.Schema is null || !_sentSchemas.Add(name)) return Task.CompletedTask;
        return socket.SendAsync(new LoginMessage.Schema(name, type.Schema.Value));
    }

    private string? WhyErase(OpenCollection open) =>
        OpeningRules.FindEraseReason(open.Allowed, host.Options.WipeOnLostAccess, open.Request.Copy?.Generation, open.Generation) switch
        {
            EraseReason.AccessLost => AccessLost,
            EraseReason.Deleted => Deleted,
            _ => null,
        };

    private async Task SendMoveAsync(LoginMessage.Open request, long generation, ContentHash id)
    {
        var (name, copy) = (request.Name, request.Copy);
        KeyId[] writers = [.. copy?.FormerWriters ?? [], (request.Writer ?? Session.PublicKey).KeyId];
        var heads = copy is null ? Position.Empty : _generations.LastEntriesOf(name, copy.Generation, writers);
        await socket.SendAsync(new LoginMessage.Moved(name, generation, id, heads) { From = copy?.Generation }).ConfigureAwait(false);
        if (copy is not null && _generations.LastTimeOf(name, copy.Generation, writers) is { } time)
            await socket.SendAsync(new LoginMessage.LastWrite(name, time)).ConfigureAwait(false);
    }

    // The object may run on another instance, which must know of the check and of the device's receipts before an entry arrives.
    private async Task PrepareCheckAsync(string name, ContentHash id, bool isChecked)
    {
        if (host.IsShared) CheckedObjects.Mark(host.Journal, id, isChecked);
        var shown = socket.ShownReceipts.Take(name);
        if (isChecked) await socket.Receipts.OpenAsync(name, id, Session.Device.Key, shown).ConfigureAwait(false);
    }

    public const string Deleted = "it was deleted", AccessLost = "you no longer have access to it";

    private const string OutOfDate = "this app is out of date: reload or update it. Your changes stay on this device until then";
    private const string Ahead = "the server was restored from a backup that is older than this copy: tell its operator. Your data stays on this device";
}
