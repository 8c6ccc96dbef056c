using System.Globalization;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Answers the routine scans for attachment references from a stored result, so that they do not load every object at each start.</summary>
/// <remarks>The search that precedes the deletion of an attachment never uses this result.</remarks>
internal static class StoredReferences
{
    /// <summary>Handles a request if it is a routine scan of an object that the app does not use. Returns false otherwise.</summary>
    public static bool TryHandle(OpenObjects objects, ContentHash id, object request, TaskCompletionSource<object> response)
    {
        if (request is not ObjectProtocol.Ask(NamingMessages.GetNamed { Sought: [], InFull: false } scan, null)) return false;
        if (objects.Loading.IsPinned(id) || !objects.Has(id)) return false;
        var unloaded = objects.Unloaded.Find(id);
        if (unloaded is null && scan.Since is not null) return false;
        if (objects.Results.Find(id, Kind) is { } words)
            return response.TrySetResult(new ObjectProtocol.Answered(Parse(words) with { Version = unloaded!.Heads }));
        return TryScan(objects, id, scan, response);
    }

    // A browser's UI thread first decrypts a long log in steps. The scan waits for that here, so that its result is stored too.
    private static bool TryScan(OpenObjects objects, ContentHash id, NamingMessages.GetNamed scan, TaskCompletionSource<object> response)
    {
        return objects.Recovery.Read(objects.GetOrOpen(id), driver => TryDefer(driver) || TryScanNow(objects, driver, scan, response));

        bool TryDefer(ObjectDriver driver) => (driver as FullCopyDriver)?.Decryption?.TryDefer(Resume, readsContents: true, response) == true;

        void Resume()
        {
            if (!TryScan(objects, id, scan, response)) objects.Recovery.Submit(objects.GetOrOpen(id), new ObjectProtocol.Ask(scan), response);
        }
    }

    private static bool TryScanNow(OpenObjects objects, ObjectDriver driver, NamingMessages.GetNamed scan, TaskCompletionSource<object> response)
    {
        if (driver.TryAnswerNow(scan with { Since = null }) is not NamingMessages.Naming found) return false;
        if (found.IsWhole) objects.Results.TryPut(driver, Kind, found.Ids.Zip(found.Sizes, (file, size) => $"{file}{size:x}"));
        return response.TrySetResult(new ObjectProtocol.Answered(found));
    }

    private static NamingMessages.Naming Parse(string[] words) => new(
        Array.ConvertAll(words, word => ContentHash.Parse(word.AsSpan(0, ContentHash.TextLength))),
        Array.ConvertAll(words, word => long.Parse(word.AsSpan(ContentHash.TextLength), NumberStyles.HexNumber, CultureInfo.InvariantCulture)),
        Met: [], IsWhole: true, Work: words.Length);

    private const string Kind = "files";
}
