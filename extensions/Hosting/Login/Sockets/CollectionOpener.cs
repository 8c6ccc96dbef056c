using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>A device's request for a collection, with the result of the app's access callback.</summary>
internal sealed record AccessDecision(LoginMessage.Open Request, Access Allowed);

/// <summary>Answers one device's requests for collections, after the app's access callback has decided.</summary>
/// <remarks>
/// <para>
/// It finds or creates each collection, and has <see cref="UserRights"/> grant or revoke the write permission.
/// <see cref="OpenResponder"/> then changes the <see cref="OpenCollections"/>, and sends the responses.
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
    private readonly OpenResponder _responder = new(socket, host);
    private readonly GenerationReturn _return = new(socket, host);
    private IReadOnlyList<AccessDecision> _answering = [];

    private LoginSession Session => socket.Session;

    private PublicKey Key => socket.Link.PublicKey!;

    /// <summary>Returns true if the collection is open, or is about to open.</summary>
    public bool Uses(string name) => _answering.Any(decision => decision.Request.Name == name) || socket.Collections.ByName.ContainsKey(name);

    /// <inheritdoc cref="OpeningRules.IsOutdated"/>
    public bool IsOutdated(OpenCollection open) =>
        OpeningRules.IsOutdated(open.Allowed, open.Request.Copy?.Generation, open.Generation, _generations.Read(open.Request.Name));

    /// <summary>Returns the names of the collections for which <see cref="IsOutdated"/> is true, with one call of the store.</summary>
    public HashSet<string> FindOutdated(IReadOnlyList<OpenCollection> collections)
    {
        var stored = _generations.Read(collections.Select(open => open.Request.Name));
        var outdated = collections.Where(open =>
            OpeningRules.IsOutdated(open.Allowed, open.Request.Copy?.Generation, open.Generation, stored[open.Request.Name]));
        return [.. outdated.Select(open => open.Request.Name)];
    }

    /// <summary>Reads the generations that <see cref="ReportDeletionAsync"/> needs in one query, if the store is a database server.</summary>
    public Dictionary<string, NameGeneration> PrefetchGenerations(IEnumerable<LoginMessage.Open> requests) =>
        host.Journal.Batches is null ? [] : _generations.Read(requests.Where(request => request.Copy is not null).Select(request => request.Name));

    /// <inheritdoc cref="OpenResponder.ReportDeletionAsync"/>
    public Task<LoginMessage.Open> ReportDeletionAsync(LoginMessage.Open request, NameGeneration? prefetched) =>
        _responder.ReportDeletionAsync(request, prefetched);

    /// <summary>Answers requests for different names.</summary>
    public async Task AnswerAsync(IReadOnlyList<AccessDecision> decisions)
    {
        _answering = decisions;
        try
        {
            // Stop syncing a collection at once, without waiting until the loss of access has been stored.
            foreach (var denied in decisions.Where(decision => decision.Allowed == Access.None)) socket.Collections.Remove(denied.Request.Name);
            for (int tries = 1; decisions.Count > 0; tries++) decisions = await TryAnswerAsync(decisions, mayRetry: tries < TriesMax).On(socket.Loop);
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
        var settled = FindSettled(openings.Where(opening => opening.Type is not null).Select(opening => opening.Request.Name));
        Withhold(openings.FindAll(opening => opening.Allowed != Access.None));
        await ForEachAsync(openings, opening => FindAsync(opening, settled)).On(socket.Loop);
        openings.RemoveAll(opening => opening.IsReturning);
        await StoreRightsAsync(openings.FindAll(opening => opening is { Response: null, Failure: null })).On(socket.Loop);
        await EnterWhileOpenAsync(openings).On(socket.Loop);
        await RespondAsync(openings).On(socket.Loop);

        var overtaken = new List<AccessDecision>();
        foreach (var opening in openings)
        {
            if (mayRetry && opening.Failure is HhsException refused && refused.Why == FrozenObjects.Refusal) overtaken.Add(opening.Decision);
            else if (opening.Failure is { } failure) await Session.ReportFailureAsync(opening.Request.Name, failure).On(socket.Loop);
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
                if (opening.Failure is null && !socket.Link.IsClosed) await step(opening).On(socket.Loop);
            }
            catch (Exception failure)
            {
                opening.Failure = failure;
            }
        }
    }

    private void Withhold(List<Opening> allowed)
    {
        var withheld = host.Recovery.Erasures.FindWithheld(allowed.Select(opening => opening.Request.Name));
        foreach (var opening in allowed.Where(opening => withheld.Contains(opening.Request.Name)))
            opening.Response = new LoginMessage.Trouble(opening.Request.Name, WaitingErasures.Trouble);
    }

    private Dictionary<string, ServedCollection> FindSettled(IEnumerable<string> names)
    {
        try
        {
            return host.FindSettled(names);
        }
        catch (JournalException)
        {
            return [];   // Each request then meets the failure itself, and reports it.
        }
    }

    private async Task FindAsync(Opening opening, Dictionary<string, ServedCollection> settled)
    {
        if (opening is not { Type: { } type, Response: null }) return;
        opening.Collection = settled.GetValueOrDefault(opening.Request.Name) ?? await host.FindAsync(opening.Request.Name).On(socket.Loop);
        if (opening is { Allowed: not Access.Write, Collection.Id: { } id }) socket.Receipts.NoticeRestore(id, socket.ShownReceipts.Peek(opening.Request.Name));
        if (opening.Allowed == Access.None || !IsCopyAhead(opening.Collection)) return;
        var found = await _return.BeginAsync(opening.Decision, type, opening.Collection).On(socket.Loop);
        (opening.Collection, opening.IsReturning) = (found ?? opening.Collection, found is null);
        if (IsCopyAhead(opening.Collection)) opening.Response = new LoginMessage.Trouble(opening.Request.Name, Ahead);

        bool IsCopyAhead(ServedCollection collection) => collection.Generation.FateOf(opening.Request.Copy?.Generation) == CopyFate.Ahead;
    }

    private async Task StoreRightsAsync(List<Opening> openings)
    {
        if (openings.Count == 0) return;
        try
        {
            await Session.WithUserLockAsync(async rights =>
            {
                await rights.BeginBatchAsync(socket.Link.Device, Session.ConnectedKeys, openings.Select(RequestedRight)).On(socket.Loop);
                rights.PrefetchSummaries(openings.Select(opening => opening.Collection));
                await ForEachAsync(openings, opening => ApplyAsync(rights, opening)).On(socket.Loop);
                foreach (string overtaken in await rights.CommitAsync().On(socket.Loop))
                    openings.Find(opening => opening.Request.Name == overtaken)!.Failure = new HhsException(FrozenObjects.Refusal);
            }).On(socket.Loop);
        }
        catch (Exception failure)
        {
            foreach (var opening in openings) opening.Failure ??= failure;
        }
    }

    private DeviceRight RequestedRight(Opening opening) =>
        new(Key.KeyId, opening.Request.Name, opening.Collection.Id ?? default, (opening.Request.Writer ?? Key).KeyId);

    private async Task ApplyAsync(UserRights rights, Opening opening)
    {
        var request = opening.Request with { Writer = opening.Request.Writer ?? Key };
        if (opening.Allowed != Access.None && opening.Collection is { Id: null, Generation.IsDeleted: false })
            opening.Collection = await CreateAsync(request.Name).On(socket.Loop);
        var access = opening.Collection.Id is null ? Access.None : opening.Allowed;
        opening.Response = await rights.ApplyAsync(socket.Link.Device, request, access, opening.Collection).On(socket.Loop);
        if (opening.Response is LoginMessage.Retired) socket.LostAccess.OnKeyRetired(request.Name);
        opening.IsWaiting = rights.WaitingNames.Contains(request.Name);
        if (opening.Response is LoginMessage.Opened { Objects: [var id, ..] }) opening.EntryCount = rights.CountEntries(id);
    }

    // The app's callback may write to the collection, so it runs only for one that exists and that the device gets.
    private Task EnterWhileOpenAsync(List<Opening> openings) => Task.WhenAll(openings
        .Where(opening => opening is { Type.WhileOpen: not null, Failure: null, Response: LoginMessage.Opened { Access: not Access.None } })
        .Select(EnterWhileOpenAsync));

    private async Task EnterWhileOpenAsync(Opening opening)
    {
        bool isReady = await socket.Collections.EnterWhileOpenAsync(opening.Type!, opening.Request.Name).On(socket.Loop);
        if (!isReady) opening.Failure = HhsException.Invalid(CannotFill);
    }

    private async Task RespondAsync(List<Opening> openings)
    {
        var prepared = new List<OpenCollection>();
        await ForEachAsync(openings, async opening =>
        {
            if (opening.Response is LoginMessage.Opened opened)
            {
                var open = new OpenCollection(opening.Request, opened, opening.Allowed, opening.Collection.Generation)
                {
                    EntryCount = opening.EntryCount,
                    IsWaiting = opening.IsWaiting,
                };
                prepared.Add(await _responder.PrepareAsync(open, opening.Type).On(socket.Loop));
            }
            else if (opening.Response is { } refusal) await RefuseAsync(opening.Request.Name, refusal).On(socket.Loop);
        }).On(socket.Loop);
        await _responder.OpenAsync(prepared).On(socket.Loop);
    }

    private Task<ServedCollection> CreateAsync(string name)
    {
        int limit = host.Options.CreatedMax ?? host.Options.NamesMax;
        // The limit stops a device from inventing names. A kept name comes from the app.
        if (!socket.Kept.Contains(name) && !_records.TryCountCreated(socket.Link.Device.User, limit))
            throw HhsException.Invalid($"you have created {limit} collections, which is the limit");
        return host.CreateForDeviceAsync(name);
    }

    private Task RefuseAsync(string name, LoginMessage response)
    {
        socket.Collections.Remove(name);
        return socket.Link.SendAsync(response);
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

        public long EntryCount { get; set; }

        public bool IsWaiting { get; set; }

        public Exception? Failure { get; set; }

        /// <summary>True if the device first uploads a newer generation. <see cref="GenerationReturn"/> then has the request answered again.</summary>
        public bool IsReturning { get; set; }
    }

    private const int TriesMax = 8;
    private const string CannotFill = "the server cannot fill this collection now. Its log has the cause";
    private const string Ahead = "the server was restored from a backup that is older than this copy: tell its operator. Your data stays on this device";
}
