using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Relay;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Tracks which of a relay's allowed keys were removed from a hosted private object, and which still have access.</summary>
/// <remarks>
/// An object is queried when it grows, because it is loaded then. Each object has at most one query in flight.
/// The results are stored, so that a restart loads no object. Only the relay's actor calls this class.
/// </remarks>
internal sealed class RemovedDevices
{
    private readonly IJournal _journal;
    private readonly string[] _keys;
    private readonly Action<ContentHash, GetRemovedDevices> _send;
    private readonly Dictionary<ContentHash, QueryState> _queries = [];
    private readonly Dictionary<ContentHash, Access> _access = [];
    private HashSet<string>? _allRemoved;

    /// <param name="journal">The relay's store.</param>
    /// <param name="settings">The relay's settings. Nothing is tracked if each key has a quota, or if only one key is allowed.</param>
    /// <param name="send">Sends a query to an object, and passes the result to <see cref="OnAnswered"/>.</param>
    public RemovedDevices(IJournal journal, RelaySettings settings, Action<ContentHash, GetRemovedDevices> send)
    {
        (_journal, _send) = (journal, send);
        bool keysShareRoom = settings.Allow.Count > 1 && settings.Quotas.BytesPerKeyGiven is null;
        _keys = keysShareRoom ? [.. settings.Allow.Select(key => key.ToString())] : [];
        foreach (var (name, text) in journal.Settings(StoreKeys.RelayRemoved))
        {
            if (!ContentHash.TryParse(name.AsSpan(StoreKeys.RelayRemoved.Length), out var id)) continue;
            if (keysShareRoom && RelayRecord.Exists(journal, id)) _access[id] = Access.Parse(Encoding.UTF8.GetString(text.Span));
            else Save(id, null);
        }
    }

    public bool Contains(KeyId key) => (_allRemoved ??= [.. _access.Values.SelectMany(access => access.Removed)]).Contains(key.ToString());

    /// <summary>Returns whether a key's files could belong to any of these objects. In doubt they could, so that no honest upload is declined.</summary>
    /// <remarks>Anybody may use an object that is not private. A home object has no files.</remarks>
    public bool MayUseAny(KeyId key, IEnumerable<ContentHash> objects) => objects
        .Where(id => !_access.TryGetValue(id, out var access) || access.Members.Contains(key.ToString()))
        .Any(id => !PrivateObjects.IsHome(_journal, id));

    /// <summary>Returns true for a private object or a group, whose members a relay can see.</summary>
    public static bool HasMembers(IJournal journal, ContentHash id) => PrivateObjects.IsPrivate(journal, id) || StoredGroups.IsGroup(journal, id);

    public void OnGrew(ContentHash id)
    {
        if (_keys.Length == 0) return;
        if (!_queries.TryGetValue(id, out var state)) _queries[id] = state = new() { IsPrivate = HasMembers(_journal, id) };
        if (!state.IsPrivate) return;
        state.MustRepeat = state.IsRunning;
        if (state.IsRunning) return;
        state.IsRunning = true;
        _send(id, new(_keys, state.Last));
    }

    /// <summary>Records a result, which is null if the query has failed. The object's next growth repeats a failed query.</summary>
    public void OnAnswered(ContentHash id, GetRemovedDevices.Result? result)
    {
        if (!_queries.TryGetValue(id, out var state)) return;
        (state.IsRunning, state.Last) = (false, result);
        if (result is not null) Update(id, new(result.Devices, result.Members));
        if (state.MustRepeat) OnGrew(id);
    }

    public void Forget(ContentHash id)
    {
        _queries.Remove(id);
        Update(id, null);
    }

    private void Update(ContentHash id, Access? access)
    {
        if (access?.Text == _access.GetValueOrDefault(id)?.Text) return;
        if (access is null) _access.Remove(id);
        else _access[id] = access;
        _allRemoved = null;
        Save(id, access);
    }

    private void Save(ContentHash id, Access? access)
    {
        try
        {
            if (access is null) _journal.PutSetting(StoreKeys.RelayRemoved + id, null);
            else _journal.PutSetting(StoreKeys.RelayRemoved + id, Encoding.UTF8.GetBytes(access.Text));
        }
        catch (JournalException)
        {
            // A relay with a full store must keep running. After a restart, the object's next growth corrects the setting.
        }
    }

    private sealed record Access(string[] Removed, string[] Members)
    {
        public string Text => $"{string.Join(' ', Removed)}|{string.Join(' ', Members)}";

        public static Access Parse(string text)
        {
            string[] lists = text.Split('|');
            return new(lists[0].Split(' '), lists[^1].Split(' '));
        }
    }

    private sealed class QueryState
    {
        public bool IsPrivate { get; init; }
        public bool IsRunning { get; set; }
        public bool MustRepeat { get; set; }
        public GetRemovedDevices.Result? Last { get; set; }
    }
}
