using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>A device's request for a collection, with the result of the app's access callback.</summary>
internal sealed record AccessDecision(LoginMessage.Open Request, Access Allowed);

/// <summary>Answers one device's requests for collections, after the app's access callback has decided.</summary>
/// <remarks>
/// <para>
/// It finds or creates the collection, has <see cref="UserRights"/> grant or revoke the write permission, and compares the device's copy
/// with the collection's generation. The outputs are a change of the <see cref="OpenCollections"/>, and the responses to the device.
/// </para>
/// <para>
/// A batch of requests takes one turn of the user's lock, one commit before any response, and one change of the allow list.
/// The failure of one request does not affect the others.
/// </para>
/// <para>All work runs in the device's request queue. Source: docs/protocol/login.md.</para>
/// </remarks>
internal sealed class CollectionOpener(LoginSocket socket, ILoginHost host)
{
    private readonly LoginRecords _records = new(host.Journal);
    private readonly GenerationStore _generations = new(host.Journal);
    private readonly HashSet<string> _sentSchemas = new(StringComparer.Ordinal);
    private volatile IReadOnlyList<AccessDecision> _answering = [];

    private LoginSession Session => socket.Session;

    /// <summary>Returns true if the collection is open, or is about to open. Any thread may call it.</summary>
    public bool Uses(string name) => _answering.Any(decision => decision.Request.Name == name) || socket.Collections.ByName.ContainsKey(name);

    /// <inheritdoc cref="OpeningRules.IsOutdated"/>
    public bool IsOutdated(OpenCollection open) =>
        OpeningRules.IsOutdated(open.Allowed, open.Request.Copy?.Generation, open.Generation, _generations.Read(open.Request.Name));

    /// <summary>Tells the device to erase its copy if the collection was deleted. Returns the request that describes the device afterwards.</summary>
    /// <remarks>Call it before the access callback, which may well throw for a collection that the app no longer knows.</remarks>
    public async Task<LoginMessage.Open> ReportDeletionAsync(LoginMessage.Open request)
    {
        if (socket.Version <= LoginMessage.FirstVersion || request.Copy is null) return request;
        if (!OpeningRules.IsCopyDeleted(request.Copy.Generation, _generations.Read(request.Name))) return request;
        await socket.SendAsync(new LoginMessage.Gone(request.Name, Deleted)).ConfigureAwait(false);
        return request with { Copy = null };
    }

    /// <summary>Answers requests for different names.</summary>
    public async Task AnswerAsync(IReadOnlyList<AccessDecision> decisions)
    {
        _answering = decisions;
        try
        {
            // Stop syncing a collection at once, without waiting until the loss of access has been stored.
            foreach (var denied in decisions.Where(decision => decision.Allowed == Access.None)) socket.Collections.Remove(denied.Request.Name);
            for (int tries = 1; decisions.Count > 0; tries++) decisions = await TryAnswerAsync(decisions, mayRetry: tries < TriesMax).ConfigureAwait(false);
        }
        finally
        {
            _answering = [];
        }
    }

    // Returns the requests to repeat, because a deletion or a forgetting has frozen their objects meanwhile.
    private async Task<List<AccessDecision>> TryAnswerAsync(IReadOnlyList<AccessDecision> decisions, bool mayRetry)
    {
        List<Opening> openings = [.. decisions.Select(decision => new Opening(decision, host.RegistrationOf(decision.Request.Name)))];
        await ForEachAsync(openings, FindAsync).ConfigureAwait(false);
        await StoreRightsAsync(openings.FindAll(opening => opening is { Response: null, Failure: null })).ConfigureAwait(false);
        await RespondAsync(openings).ConfigureAwait(false);

        var overtaken = new List<AccessDecision>();
        foreach (var opening in openings)
        {
            if (mayRetry && opening.Failure is HhsException refused && refused.Why == FrozenObjects.Refusal) overtaken.Add(opening.Decision);
            else if (opening.Failure is { } failure) await Session.ReportFailureAsync(opening.Request.Name, failure).ConfigureAwait(false);
        }
        return overtaken;
    }

    // Runs a step for each request that has not failed. It stops when the socket closes, because a revocation may be waiting for the user's lock.
    private async Task ForEachAsync(List<Opening> openings, Func<Opening, Task> step)
    {
        foreach (var opening in openings)
        {
            try
            {
                if (opening.Failure is null && !socket.IsClosed) await step(opening).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                opening.Failure = failure;
            }
        }
    }

    private async Task FindAsync(Opening opening)
    {
        if (opening.Type is not { } type) return;
        opening.Collection = await host.FindAsync(opening.Request.Name).ConfigureAwait(false);
        if (opening.Allowed != Access.None && WhyCannotSync(opening.Request, type, opening.Collection.Generation) is { } why)
            opening.Response = new LoginMessage.Trouble(opening.Request.Name, why);
    }

    private async Task StoreRightsAsync(List<Opening> openings)
    {
        if (openings.Count == 0) return;
        try
        {
            await Session.WithUserLockAsync(async rights =>
            {
                await rights.BeginBatchAsync(Session.Device, Session.ConnectedKeys, openings.Select(RequestedRight)).ConfigureAwait(false);
                await ForEachAsync(openings, opening => ApplyAsync(rights, opening)).ConfigureAwait(false);
                foreach (string overtaken in await rights.CommitAsync().ConfigureAwait(false))
                    openings.Find(opening => opening.Request.Name == overtaken)!.Failure = new HhsException(FrozenObjects.Refusal);
            }).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            foreach (var opening in openings) opening.Failure ??= failure;
        }
    }

    private DeviceRight RequestedRight(Opening opening) =>
        new(Session.PublicKey.KeyId, opening.Request.Name, opening.Collection.Id ?? default, (opening.Request.Writer ?? Session.PublicKey).KeyId);

    private async Task ApplyAsync(UserRights rights, Opening opening)
    {
        var request = opening.Request with { Writer = opening.Request.Writer ?? Session.PublicKey };
        if (opening.Allowed != Access.None && opening.Collection is { Id: null, Generation.IsDeleted: false })
            opening.Collection = await CreateAsync(request.Name).ConfigureAwait(false);
        var access = opening.Collection.Id is null ? Access.None : opening.Allowed;
        opening.Response = await rights.ApplyAsync(Session.Device, request, access, opening.Collection).ConfigureAwait(false);
    }

    private async Task RespondAsync(List<Opening> openings)
    {
        var prepared = new List<OpenCollection>();
        await ForEachAsync(openings, async opening =>
        {
            if (opening.Response is LoginMessage.Opened opened)
            {
                var open = new OpenCollection(opening.Request, opened, opening.Allowed, opening.Collection.Generation);
                prepared.Add(await PrepareAsync(open, opening.Type).ConfigureAwait(false));
            }
            else if (opening.Response is { } refusal) await RefuseAsync(opening.Request.Name, refusal).ConfigureAwait(false);
        }).ConfigureAwait(false);
        await OpenAsync(prepared).ConfigureAwait(false);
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

    // Sends the messages that precede the response, and returns the collection as it is open afterwards.
    private async Task<OpenCollection> PrepareAsync(OpenCollection open, ServedName? type)
    {
        var (request, name, generation) = (open.Request, open.Request.Name, open.Generation.Number);
        var id = open.Response.Objects is [var first, ..] ? first : (ContentHash?)null;
        if (id is not null) await OpenReceiptsAsync(name, id.Value, type!.IsChecked).ConfigureAwait(false);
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
        return open with { Request = request };
    }

    private async Task OpenAsync(List<OpenCollection> collections)
    {
        socket.Collections.Set(collections);
        await socket.SendAsync(collections.ConvertAll(ResponseTo)).ConfigureAwait(false);
        foreach (var open in collections)
        {
            if (open.Response.Access == Access.Write) await socket.Checks.RepeatFailureAsync(open.Request.Name).ConfigureAwait(false);
        }
    }

    // A key whose grant is on record gets Retired instead. The mark ignores whether the collection exists, which must stay secret.
    private LoginMessage ResponseTo(OpenCollection open) =>
        open is { Response.Access: Access.None, Request.Copy.HasGrant: true } && host.RegistrationOf(open.Request.Name) is not null
            ? open.Response with { IsGrantUnknown = true }
            : open.Response;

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

    // The object must know of the device's receipts before an entry arrives.
    private async Task OpenReceiptsAsync(string name, ContentHash id, bool isChecked)
    {
        var shown = socket.ShownReceipts.Take(name);
        if (isChecked) await socket.Receipts.OpenAsync(name, id, Session.Device.Key, shown).ConfigureAwait(false);
    }

    // One attempt to answer a request.
    private sealed class Opening(AccessDecision decision, ServedName? type)
    {
        public AccessDecision Decision => decision;

        public LoginMessage.Open Request => decision.Request;

        public Access Allowed => decision.Allowed;

        public ServedName? Type => type;

        public ServedCollection Collection { get; set; } = new(new(), null, null);

        /// <summary>The response. It stays null if the socket has closed, or the login was revoked meanwhile.</summary>
        public LoginMessage? Response { get; set; }

        public Exception? Failure { get; set; }
    }

    public const string Deleted = "it was deleted", AccessLost = "you no longer have access to it";

    private const int TriesMax = 8;
    private const string OutOfDate = "this app is out of date: reload or update it. Your changes stay on this device until then";
    private const string Ahead = "the server was restored from a backup that is older than this copy: tell its operator. Your data stays on this device";
}
