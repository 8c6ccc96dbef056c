namespace Hhs.Hosting;

/// <summary>Fails <see cref="IObjectCheck.CheckAsync"/> for one author, whose write then waits as with <see cref="IObjectCheck.IsPaused"/>.</summary>
internal sealed class WritePausedException(string message) : Exception(message);
